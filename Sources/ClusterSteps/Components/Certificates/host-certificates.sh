# Read-only: the fact `host.certificates`, parsed by HostCertificates.
# Sets: listed settings
# shellcheck disable=SC2086,SC3013 # lists are split into words on purpose; dash has -ef
. Access/Kubernetes/manifest-flags.sh
. Basics/clock-ticks.sh
. Basics/file-reading.sh
. Components/Certificates/public-blocks.sh
. Components/Certificates/served-certificates.sh
pki=$1 etc=$2 address=$3
# openssl spends most of its time on the system's CAs, which are not needed here.
export SSL_CERT_FILE=/dev/null
current=/var/lib/kubelet/pki/kubelet-client-current.pem
read_flags "$etc/manifests/kube-apiserver.yaml"; api_flags=$flags_of_pod
read_flags "$etc/manifests/etcd.yaml"; etcd_flags=$flags_of_pod
pick "$api_flags" --tls-cert-file=; apiserver=$picked
pick "$api_flags" --secure-port=; port=$picked
pick "$etcd_flags" --cert-file=; server=$picked
pick "$etcd_flags" --peer-cert-file=; peer=$picked
now=$(date +%s)
{ IFS=. read -r uptime _ </proc/uptime; } 2>/dev/null

# SETTING…: adds the certificates that they name to `named`, and those that a process shows to its peers also to `presented`.
add_named() {
    local setting
    for setting; do
        case ${setting%%=*} in
        --cert-file | --tls-cert-file | --peer-cert-file | --proxy-client-cert-file | --etcd-certfile | --kubelet-client-certificate | \
            ETCD_CERT_FILE | ETCD_PEER_CERT_FILE) presented=$presented${setting#*=}$eol ;;
        --trusted-ca-file | --peer-trusted-ca-file | --client-ca-file | --requestheader-client-ca-file | --etcd-cafile) ;;
        ETCD_TRUSTED_CA_FILE | ETCD_PEER_TRUSTED_CA_FILE) ;;
        *) continue ;;
        esac
        named=$named${setting#*=}$eol
    done
}
named=
presented=
set --
for manifest in "$etc"/manifests/kube-[acs]*.yaml; do
    [ "${manifest##*/}" = kube-apiserver.yaml ] || [ ! -r "$manifest" ] || set -- "$@" "$manifest"
done
flags_of_pod=
[ $# = 0 ] || read_flags "$@"
unit=$(systemctl show etcd -p MainPID --value 2>/dev/null)
of_unit=
[ "${unit:-0}" = 0 ] || of_unit=$(cat "/proc/$unit/cmdline" "/proc/$unit/environ" 2>/dev/null | tr '\0' '\n')
with_lines "$api_flags$eol$flags_of_pod$eol$etcd_flags$eol$of_unit" add_named

is_leaf_of_kubeadm() {
    case ${1#"$pki"/} in
    apiserver.crt | apiserver-kubelet-client.crt | apiserver-etcd-client.crt | front-proxy-client.crt) return 0 ;;
    etcd/server.crt | etcd/peer.crt | etcd/healthcheck-client.crt) return 0 ;;
    esac
    return 1
}
is_presented() {
    local other
    [ "$1" != "$current" ] || return 0
    for other in $presented; do [ ! "$1" -ef "$other" ] || return 0; done
    is_leaf_of_kubeadm "$1"
}
# Of the listed files, those that only say whom a process trusts.
list_bundles() {
    local file
    for file in $listed; do is_presented "$file" || echo "$file"; done
}
# FILE: whether kubeadm makes it, or a configuration names it.
is_in_use() {
    case ${1#"$pki"/} in ca.crt | front-proxy-ca.crt | etcd/ca.crt) return 0 ;; esac
    ! is_leaf_of_kubeadm "$1" || return 0
    case $eol$named$eol in *"$eol$1$eol"*) return 0 ;; esac
    grep -rqsF --exclude-dir=tmp -- "/${1##*/}" "$etc/" /var/lib/kubelet/config.yaml
}
is_listed() {
    local other
    for other in $listed; do [ ! "$1" -ef "$other" ] || return 0; done
    return 1
}
# PLACE FILE. awk would stop at a folder, and wait at a pipe.
list_file() {
    printf '%s %s\n' "$1" "$2"
    [ ! -f "$2" ] || printf 'read %s\n' "$2"
}
list_files() {
    local file
    listed=
    for file in "$pki"/*.crt "$pki"/etcd/*.crt "$current"; do
        [ -e "$file" ] || continue
        listed="$listed $file"
        if [ "$file" = "$current" ] || is_in_use "$file"; then list_file file "$file"; else list_file leftover "$file"; fi
    done
    for file in $named; do
        if [ -e "$file" ] && ! is_listed "$file"; then listed="$listed $file"; list_file file "$file"; fi
    done
}
list_files_of_proxies() {
    local naming lines
    [ -d /etc/haproxy ] || [ -d /etc/nginx ] || return 0
    naming='(^|[[:space:]])(crt|ssl_certificate)[[:space:]]+/[^[:space:];]+'
    lines=$(grep -RhsE "$naming" /etc/haproxy /etc/nginx --include='*.cfg' --include='*.conf')
    [ -n "$lines" ] || return 0
    printf '%s\n' "$lines" | grep -v '^[[:space:]]*#' | grep -oE "$naming" | sort -u | while read -r _ place; do
        grep -Rls 'BEGIN CERTIFICATE' "$place" | while IFS= read -r file; do list_file file "$file"; done
    done
}
# Sets `settings` to a line `KEY FILE<tab>VALUE` for the first client certificate of each kubeconfig, embedded or named.
read_kubeconfigs() {
    local name
    settings=
    set --
    for name in admin super-admin controller-manager scheduler kubelet; do
        [ ! -f "$etc/$name.conf" ] || set -- "$@" "$etc/$name.conf"
    done
    [ $# = 0 ] || settings=$(awk '$1 ~ /^client-certificate(-data)?:$/ && !seen[FILENAME, $1]++ {
        key = $1; sub(/^[^:]*: */, ""); gsub(/["\047\r]/, ""); if ($0 != "") print key, FILENAME "\t" $0 }' "$@" </dev/null)
}
# SETTING…
list_embedded() {
    local setting
    for setting; do
        case $setting in 'client-certificate-data: '*) setting=${setting#* } ;; *) continue ;; esac
        printf 'kubeconfig %s\n' "${setting%%"$tab"*}"
        with_lines "$(with_input "${setting#*"$tab"}" base64 -d 2>/dev/null)" prefixed '>'
    done
}
list_missing() {
    local setting file
    for setting; do
        case $setting in 'client-certificate: '*) setting=${setting#* } ;; *) continue ;; esac
        [ -e "${setting#*"$tab"}" ] || echo "${setting#*"$tab"} ${setting%%"$tab"*}"
    done
    [ -n "$apiserver" ] && [ ! -e "$apiserver" ] && echo "$apiserver $etc/manifests/kube-apiserver.yaml"
    for file in $server $peer; do [ -e "$file" ] || echo "$file $etc/manifests/etcd.yaml"; done
}
list_clients() {
    local written folder name file stat
    written=
    for folder in /proc/[0-9]*; do
        { read -r name <"$folder/comm"; } 2>/dev/null || continue
        case $name in kube-controller) file=controller-manager ;; kube-scheduler) file=scheduler ;; *) continue ;; esac
        { read -r stat <"$folder/stat"; } 2>/dev/null || continue
        [ -e "$etc/$file.conf" ] || continue
        set -- ${stat##*) }
        shift 19
        [ -n "$written" ] || written=$(stat -c '%n %Y' "$etc/controller-manager.conf" "$etc/scheduler.conf" 2>/dev/null)
        pick "$written" "$etc/$file.conf "
        echo "kube-$file $etc/$file.conf $((picked - (now - uptime + $1 / ticks_per_second)))"
    done
}
list_served() {
    local kubelet file
    [ -n "$address" ] && command -v openssl >/dev/null && command -v timeout >/dev/null || return 0
    kubelet=/var/lib/kubelet/pki/kubelet-server-current.pem
    [ -e "$kubelet" ] || kubelet=/var/lib/kubelet/pki/kubelet.crt
    apiserver=${apiserver:-$pki/apiserver.crt}; server=${server:-$pki/etcd/server.crt}; peer=${peer:-$pki/etcd/peer.crt}
    # A served certificate is compared with its file by the name that `list_files` has printed, and a flag may use a link.
    for file in $listed; do
        [ ! "$apiserver" -ef "$file" ] || apiserver=$file
        [ ! "$server" -ef "$file" ] || server=$file
        [ ! "$peer" -ef "$file" ] || peer=$file
    done
    case $address in *:*) address="[$address]" ;; esac
    set --
    [ ! -e "$apiserver" ] || set -- "$@" "127.0.0.1:${port:-6443}" "$apiserver"
    [ ! -e /var/lib/kubelet ] || set -- "$@" 127.0.0.1:10250 "$kubelet"
    [ ! -e "$server" ] || set -- "$@" 127.0.0.1:2379 "$server"
    [ ! -e "$peer" ] || set -- "$@" "$address:2380" "$peer"
    [ $# = 0 ] || print_served_certificates "$@"
}
report() {
    local key file
    echo '[openssl]'; command -v openssl
    echo '[now]'; echo "$now"
    read_kubeconfigs
    echo '[files]'; list_files; list_files_of_proxies; with_lines "$settings" list_embedded
    echo '[bundles]'; list_bundles
    echo '[missing]'; with_lines "$settings" list_missing
    echo '[keys]'
    for key in "$pki"/ca.key "$pki"/front-proxy-ca.key "$pki"/etcd/ca.key; do [ -e "$key" ] && echo "$key"; done
    echo '[unfinished]'; print_file /var/lib/rollbook-host/certificates/unfinished
    echo '[copies]'
    for file in /root/.kube/config /home/*/.kube/config; do
        [ -f "$file" ] && [ ! -L "$file" ] && cmp -s "$etc/admin.conf" "$file" && echo "$file"
    done
    echo '[clients]'; list_clients
    echo '[served]'; list_served
    echo '[end]'
}

# Of the files behind `read`, and of the lines behind `>`, only the certificates leave the host.
report | awk "$public_blocks"'
    sub(/^>/, "") { if (is_public($0)) print; next }
    { isInside = count = 0 }
    $1 != "read" { print; next }
    {
        file = substr($0, 6)
        # A bundle of public CAs has hundreds, and a chain has few.
        while ((getline line <file) > 0 && (count += line ~ /BEGIN CERTIFICATE/) <= 5) if (is_public(line)) print line
        close(file)
    }'
