# Where a renewal keeps the old certificates and its notes; $1 is the run, and is taken off the arguments.
#
# `save_certificates` leaves out the CAs' keys, which should be in as few places as possible.
# shellcheck disable=SC2034,SC2154 # shares variables with the scripts that include it
. Basics/file-writing.sh
own=/var/lib/rollbook-host/certificates
run=$1
saved=$own/$run
shift
# FILE PLACE
save_file() { [ ! -f "$1" ] || cp -p -- "$1" "$saved.new/$2" || exit 1; }
save_certificates() {
    (umask 077 && mkdir -p "$own") || exit 1
    # A run that is resumed has saved them already, and may have changed them since.
    [ ! -d "$saved" ] || return 0
    rm -rf "$saved.new"
    mkdir -p "$saved.new/pki/etcd" || exit 1
    for kubeconfig in admin.conf super-admin.conf controller-manager.conf scheduler.conf; do
        save_file "$kubernetes/$kubeconfig" "$kubeconfig"
    done
    for pair in apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client \
        etcd/server etcd/peer etcd/healthcheck-client; do
        save_file "$pki/$pair.crt" "pki/$pair.crt"
        save_file "$pki/$pair.key" "pki/$pair.key"
    done
    find "$saved.new" -type f -exec sync {} + && put_in_place "$saved.new" "$saved" || exit 1
}
note_unfinished() { echo "$run" | replace "$own/unfinished" || exit 1; }
restart_later() { printf '%s\n' "$@" >>"$own/restart" && sync "$own/restart" "$own" || exit 1; }
# LEAF: these are read only at the start. All others are loaded while the component runs.
restart_readers_later() {
    case $1 in
    apiserver-etcd-client) restart_later kube-apiserver ;;
    controller-manager.conf | scheduler.conf) restart_later "kube-${1%.conf}" ;;
    esac
    case $1 in *.conf) restart_later others ;; esac
}
