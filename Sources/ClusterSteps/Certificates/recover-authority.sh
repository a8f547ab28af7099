# $1 run, $2 authority, $3 `new`, or `copy` when another master's follows. Components read authorities only when they start.
. Certificates/x509.sh
. Certificates/renewal-folder.sh
save_certificates
restart_later kube-apiserver kube-controller-manager kube-scheduler
[ "$1" != etcd/ca ] || restart_later etcd
[ "$2" = new ] || exit 0
old=$(cat "$pki/$1.crt")
sign_authority "$pki/$1.key" "$(subject_of "$old")" "$(x509 "$old" -noout -ext subjectKeyIdentifier | sed '1d; s/ //g')" | replace "$pki/$1.crt"
