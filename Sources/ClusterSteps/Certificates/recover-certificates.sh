# $1 run, $2 more names for the API server, then the certificates to issue again.
. Certificates/leaf-writing.sh
. Certificates/renewal-folder.sh
more_names=$1
shift
save_certificates
embed_authority
for name; do
    # These are read only at the start. All others are loaded while the component runs.
    case $name in
    apiserver-etcd-client) restart_later kube-apiserver ;;
    controller-manager.conf | scheduler.conf) restart_later "kube-${name%.conf}" ;;
    esac
    if is_used "$name" && [ -e "$pki/$(leaf_authority "$name").key" ]; then
        reissue "$name" "$more_names"
    fi
done
grep -qsx kube-apiserver "$own/restart" && exit 0
within 75 is_served || fail 'the API server does not load its new certificate'
