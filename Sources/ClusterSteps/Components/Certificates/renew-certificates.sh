# $1 folder of certificates, $2 of kubeconfigs, then names as kubeadm has them.
#
# kubeadm exits with 0 even if it renewed nothing because a CA's key or the file is missing.
. Access/Kubernetes/kubeadm.sh
. Components/Certificates/renewal-folder.sh
open_renewal "$1"
shift

pki=$1 kubernetes=$2; shift 2
save_certificates
note_unfinished
folder=; [ "$pki" = /etc/kubernetes/pki ] || folder="--cert-dir=$pki"
export KUBECONFIG="$kubernetes/admin.conf"
for name in "$@"; do
    said=$(run_kubeadm 120 certs renew "$name" ${folder:+"$folder"}) || exit 1
    case $said in *"can't be renewed"*)
        fail "$(printf '%s\n' "$said" | grep -F "can't be renewed" | head -n 1)" ;;
    esac
    case $said in *' renewed'*) ;; *) fail "kubeadm certs renew $name renewed nothing: $(printf '%s\n' "$said" | tail -n 1)" ;; esac
done
copy=/root/.kube/config
if [ -f "$copy" ] && [ ! -L "$copy" ] && cmp -s "$saved_certificates/admin.conf" "$copy"; then
    replace "$copy" <"$kubernetes/admin.conf"
fi
