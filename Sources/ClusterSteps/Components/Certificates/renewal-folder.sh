# Where a renewal keeps the old certificates and its notes. `open_renewal RUN` comes first.
#
# `save_certificates` leaves out the CAs' keys, which should be in as few places as possible.
# Reads: kubernetes pki
# Sets: renewals saved_certificates
. Basics/file-writing.sh
. Basics/unfinished-runs.sh
renewals=/var/lib/rollbook-host/certificates

open_renewal() { saved_certificates=$renewals/$1; }
# FILE PLACE
save_file() { [ ! -f "$1" ] || cp -p -- "$1" "$saved_certificates.new/$2" || exit 1; }
save_certificates() {
    local kubeconfig pair
    (umask 077 && mkdir -p "$renewals") || exit 1
    # A run that is resumed has saved them already, and may have changed them since.
    [ ! -d "$saved_certificates" ] || return 0
    rm -rf "$saved_certificates.new"
    mkdir -p "$saved_certificates.new/pki/etcd" || exit 1
    for kubeconfig in admin.conf super-admin.conf controller-manager.conf scheduler.conf; do
        save_file "$kubernetes/$kubeconfig" "$kubeconfig"
    done
    for pair in apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client \
        etcd/server etcd/peer etcd/healthcheck-client; do
        save_file "$pki/$pair.crt" "pki/$pair.crt"
        save_file "$pki/$pair.key" "pki/$pair.key"
    done
    find "$saved_certificates.new" -type f -exec sync {} + && put_in_place "$saved_certificates.new" "$saved_certificates" || exit 1
}
note_unfinished() { echo "${saved_certificates##*/}" | replace "$renewals/unfinished" || exit 1; }
# Keeps the saved certificates of the three newest renewals, and of unfinished ones.
finish_renewal() {
    rm -f -- "$renewals/unfinished"
    sync "$renewals"
    # shellcheck disable=SC2012 # these file names have no special characters
    ls -1dt "$renewals"/*/ 2>/dev/null | tail -n +4 | remove_if_finished
}
restart_later() { printf '%s\n' "$@" >>"$renewals/restart" && sync "$renewals/restart" "$renewals" || exit 1; }
# LEAF: these are read only at the start. All others are loaded while the component runs.
restart_readers_later() {
    case $1 in
    apiserver-etcd-client) restart_later kube-apiserver ;;
    controller-manager.conf | scheduler.conf) restart_later "kube-${1%.conf}" ;;
    esac
    case $1 in *.conf) restart_later others ;; esac
}
