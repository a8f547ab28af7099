# Asks the cluster's etcd on this host. Endpoint, certificates and container are read from its process.
#
#   set_up_etcdctl PKI       comes first; PKI is the inventory's folder of certificates
#   run_etcdctl ARGUMENT…    uses the local endpoint. `etcdctl_timeout` is its command timeout, such as `5s`
#
# The script ends with 44 if that etcd does not run, with 45 if there is no etcdctl, and with 9 if something cannot be read.
#
# etcdctl is taken from the container where etcd runs in one, else from the host. It is started in the namespaces of etcd's process,
# which needs no client of the container runtime. That runs a binary of the container with the host's privileges, so it is done only
# where the process writes this host's database. Any other container is entered with `crictl exec`, which confines it. Never with
# `-s`: the sync form drops the output that matters when a member is down (cri-tools 431, and recordings of a kubeadm cluster).
# Reads: etcd_form etcd_pid etcdctl_timeout process_environment process_root timeout_factor
# Sets: etcd_ca etcd_certificate etcd_container etcd_data etcd_key etcd_name etcd_url etcdctl_place inner_etcdctl kubernetes
. Components/Etcd/etcd-process.sh

run_etcdctl() {
    set -- "${inner_etcdctl:-etcdctl}" --endpoints="$etcd_url" --dial-timeout=$((3 * ${timeout_factor:-1}))s \
        --command-timeout="${etcdctl_timeout:-$((5 * ${timeout_factor:-1}))s}" \
        ${etcd_ca:+--cacert="$etcd_ca"} ${etcd_ca:+--cert="$etcd_certificate"} ${etcd_ca:+--key="$etcd_key"} "$@"
    [ -z "$inner_etcdctl" ] || set -- nsenter -t "$etcd_pid" -m -n -r -w -- "$@"
    if [ -n "$etcd_container" ]; then
        crictl exec "$etcd_container" "$@"
    else
        env -i PATH="$PATH" ETCDCTL_API=3 GOMAXPROCS=1 GOGC=400 "$@"
    fi
}

set_up_etcdctl() {
    find_kubernetes_folder "$1"
    find_etcd_installation "$kubernetes"
    find_etcd_process || { [ "$?" = 1 ] || exit 9; exit 44; }
    # The search has read the settings of each etcd, and those of the last one are still set.
    [ "$process_root" = "/proc/$etcd_pid/root" ] || read_etcd_process "/proc/$etcd_pid"
    pick_etcd_setting name
    etcd_name=$picked
    pick_etcd_setting data-dir
    [ "$etcd_form" != none ] || etcd_data=$picked
    find_etcd_url
    find_etcdctl
    find_etcd_credentials "$1"
}
# PKI
find_kubernetes_folder() {
    kubernetes=${1%/*}
    if [ ! -d "$kubernetes/manifests" ] && [ -d /etc/kubernetes/manifests ]; then kubernetes=/etc/kubernetes; fi
}

# The URL on the loopback address if etcd has one, else its first.
find_etcd_url() {
    local urls
    pick_etcd_setting listen-client-urls
    urls=${picked:-http://127.0.0.1:2379},
    etcd_url=${urls%%,*}
    while [ -n "$urls" ]; do
        case ${urls%%,*} in *//127.0.0.1:*) etcd_url=${urls%%,*}; break ;; esac
        urls=${urls#*,}
    done
    case $etcd_url in *//0.0.0.0:* | *//\[::\]:*) etcd_url=${etcd_url%%//*}//127.0.0.1:${etcd_url##*:} ;; esac
}

# PKI: a client's certificate where there is one, else etcd's own.
find_etcd_credentials() {
    local pair
    pick_etcd_setting trusted-ca-file
    etcd_ca=$picked
    pick_etcd_setting cert-file
    etcd_certificate=$picked
    pick_etcd_setting key-file
    etcd_key=$picked
    [ -n "$etcd_ca" ] || return 0
    for pair in "${etcd_ca%/*}/healthcheck-client" "$1/etcd/healthcheck-client" "$1/apiserver-etcd-client"; do
        [ -r "$pair.crt" ] && [ -r "$pair.key" ] || continue
        # The container may not have that file.
        [ -z "$inner_etcdctl" ] || [ -e "$process_root$pair.crt" ] || return 0
        etcd_certificate=$pair.crt
        etcd_key=$pair.key
        return 0
    done
}

find_etcdctl() {
    etcd_container=
    inner_etcdctl=
    if [ ! "$process_root/" -ef / ]; then find_inner_etcdctl || find_etcd_container; fi
    if [ -n "$inner_etcdctl$etcd_container" ]; then
        etcdctl_place=container
    elif command -v etcdctl >/dev/null 2>&1; then
        etcdctl_place=host
    else
        exit_if_ended
        echo "etcd runs, but no etcdctl can be found to ask it: install etcdctl on the host" >&2
        exit 45
    fi
}
find_inner_etcdctl() {
    local folders folder
    command -v nsenter >/dev/null 2>&1 && [ "$etcd_form" != none ] || return 1
    pick "$process_environment" PATH=
    folders=${picked:+$picked:}/usr/local/bin:/usr/bin:/bin:
    while [ -n "$folders" ]; do
        folder=${folders%%:*}
        folders=${folders#*:}
        [ -x "$process_root$folder/etcdctl" ] || continue
        opens_installed_data || return 1
        inner_etcdctl=$folder/etcdctl
        return 0
    done
    return 1
}
find_etcd_container() {
    command -v crictl >/dev/null 2>&1 || return 0
    etcd_container=$(sed -n 's/.*kubepods.*[^0-9a-f]\([0-9a-f]\{64\}\).*/\1/p' "/proc/$etcd_pid/cgroup" 2>/dev/null | head -n 1)
    [ -n "$etcd_container" ] || etcd_container=$(crictl ps --name '^etcd$' --label io.kubernetes.pod.namespace=kube-system \
        --state running -q 2>/dev/null | head -n 1)
}
# An etcd that has just started has not opened its data yet, and one in a crash loop ends before it does.
opens_installed_data() {
    for _ in 1 2 3 4 5; do
        ! is_installed_etcd || return 0
        exit_if_ended
        sleep 0.5
    done
    return 1
}
# Ends the script if the process has ended since it was found: that etcd is down, which is more than "it cannot be asked".
exit_if_ended() {
    [ -z "$(tr -d '\0' 2>/dev/null <"/proc/$etcd_pid/cmdline")" ] || return 0
    echo 'no etcd process' >&2
    exit 44
}
