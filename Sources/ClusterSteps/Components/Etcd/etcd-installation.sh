# Read-only: the fact `etcd.installation`, parsed by EtcdInstallation. $1 kubeadm's folder.
. Access/Kubernetes/yaml-values.sh
. Basics/mount-points.sh
. Components/Etcd/etcd-process.sh
find_etcd_installation "$1"

say() { printf '[%s]\n%s\n' "$1" "$2"; }
# SECTION COMMAND…
say_whether() {
    if (shift && "$@") >/dev/null 2>&1; then say "$1" yes; else say "$1" ''; fi
}
etcd_version() {
    case $etcd_form in
    static-pod) images_of "$etcd_source" | sed -n '/.*etcd:v*/{s///p;q;}' ;;
    unit) etcd --version 2>/dev/null | sed -n 's/^etcd Version: //p' ;;
    esac
}
is_parked() {
    case $etcd_form in
    static-pod) [ "$etcd_source" = "$parked_etcd" ] ;;
    unit) ! systemctl is-active -q etcd && ! systemctl is-enabled -q etcd ;;
    *) return 1 ;;
    esac
}
can_be_started() {
    case $etcd_form in
    static-pod) systemctl is-active kubelet ;;
    unit) return 0 ;;
    *) return 1 ;;
    esac
}

nearest=$etcd_data
while [ -n "$nearest" ] && [ ! -d "$nearest" ]; do nearest=${nearest%/*}; done
nearest=${nearest:-/}
pick_etcd_setting quota-backend-bytes
quota=$picked

say form "$etcd_form"
say name "$etcd_name"
say data "$etcd_data"
say wal "$etcd_wal"
say peer "$etcd_peer_urls"
say client "$etcd_client_urls"
say source "$etcd_source"
say version "$(etcd_version)"
say fixed "$(obstacle_to_joining)"
say quota "$quota"
say_whether parked is_parked
say_whether starts can_be_started
say_whether running is_etcd_running
say_whether stored test -d "${etcd_data:+$etcd_data/member}"
say_whether mounted is_mount_point "$etcd_data"
say_whether logmounted is_mount_point "$etcd_wal"
say owner "$(stat -c %U:%G "$nearest")"
say free "$(($(stat -f -c '%a * %S' "$nearest")))"
say size "$([ ! -f "$etcd_data/member/snap/db" ] || stat -c %s "$etcd_data/member/snap/db")"
say tools "$(command -v etcdutl; command -v etcdctl)"
echo '[end]'
