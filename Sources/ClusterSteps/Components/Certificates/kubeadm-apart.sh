# Runs kubeadm on a folder of its own, `$apart`: there it asks no API server, and overwrites nothing.
#
#   make_apart                             comes first; the folder is removed when the script ends
#   clear_apart                            empties it
#   sign_apart_with AUTHORITY FOLDER       empties it, and links AUTHORITY.crt and .key of that folder into it
#   kubeadm_apart CONFIGURATION ARGUMENT…  ends the script with kubeadm's error if it fails
#
# The configuration ends with a ClusterConfiguration that has no `certificatesDir`.
# Sets: apart
. Access/Kubernetes/kubeadm.sh
. Basics/shell-basics.sh
make_apart() {
    apart=$(mktemp -d) || exit 1
    trap 'rm -rf "$apart"' EXIT
    trap 'exit 1' HUP INT TERM
}

clear_apart() { rm -rf "$apart/pki" "$apart"/*.conf && mkdir -p "$apart/pki/etcd" || exit 1; }
sign_apart_with() {
    clear_apart
    ln -s "$2/$1.crt" "$apart/pki/$1.crt" && ln -s "$2/$1.key" "$apart/pki/$1.key" || exit 1
}
kubeadm_apart() {
    printf '%s\ncertificatesDir: "%s"\n' "$1" "$apart/pki" >"$apart/config.yaml" || exit 1
    shift
    run_kubeadm 60 "$@" --config "$apart/config.yaml" || exit 1
}
