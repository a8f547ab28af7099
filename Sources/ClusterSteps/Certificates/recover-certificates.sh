# $1 run, $2 more names for the API server, then the certificates to issue again.
. Certificates/leaves.sh
. Certificates/renewal-folder.sh
more=$1; shift
save_certificates
embed_authority
for name; do
  case $name in
  apiserver-etcd-client) restart_later kube-apiserver ;;
  controller-manager.conf | scheduler.conf) restart_later "kube-${name%.conf}" ;;
  esac
  if leaf "$name" && [ -e "$pki/$authority.key" ]; then reissue "$more"; fi
done
grep -qsx kube-apiserver "$own/restart" || within 75 is_served || fail 'the API server does not load its new certificate'
