# Read-only: the fact `host.certificates`, parsed by HostCertificates.
# shellcheck disable=SC2086,SC3013 # lists are split into words on purpose; dash has -ef
# shellcheck disable=SC2154 # the libraries set `eol`, `picked` and `public_blocks`
. Access/Kubernetes/manifest-flags.sh
. Basics/file-reading.sh
. Components/Certificates/public-blocks.sh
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
echo '[openssl]'; command -v openssl
now=$(date +%s)
{ IFS=. read -r uptime _ </proc/uptime; } 2>/dev/null
echo '[now]'; echo "$now"

# The certificates that flags name, and those of an etcd that is a systemd unit.
flags='(tls-|peer-|proxy-client-)?cert-file|(peer-)?trusted-ca-file|(requestheader-)?client-ca-file|etcd-c(a|ert)file'
named=$(
    {
        for manifest in "$etc"/manifests/kube-[acs]*.yaml; do
            if [ "${manifest##*/}" = kube-apiserver.yaml ]; then printf '%s\n' "$api_flags"; else manifest_flags "$manifest"; fi
        done
        printf '%s\n' "$etcd_flags"
        unit=$(systemctl show etcd -p MainPID --value 2>/dev/null)
        [ "${unit:-0}" = 0 ] || cat "/proc/$unit/cmdline" "/proc/$unit/environ" 2>/dev/null | tr '\0' '\n'
    } | sed -En "s/^(--($flags|kubelet-client-certificate)|ETCD_(PEER_)?(CERT|TRUSTED_CA)_FILE)=//p"
)
# FILE: whether kubeadm makes it, or a configuration names it.
is_in_use() {
    case ${1#"$pki"/} in
    ca.crt | apiserver.crt | apiserver-kubelet-client.crt | apiserver-etcd-client.crt | front-proxy-ca.crt) return 0 ;;
    front-proxy-client.crt | etcd/ca.crt | etcd/server.crt | etcd/peer.crt | etcd/healthcheck-client.crt) return 0 ;;
    esac
    case $eol$named$eol in *"$eol$1$eol"*) return 0 ;; esac
    grep -rqsF --exclude-dir=tmp -- "/${1##*/}" "$etc/" /var/lib/kubelet/config.yaml
}
is_listed() {
    for other in $listed; do [ ! "$1" -ef "$other" ] || return 0; done
    return 1
}
# Prints `file PATH` or `leftover PATH` for each file with certificates.
list_files() {
    listed=
    for file in "$pki"/*.crt "$pki"/etcd/*.crt "$current"; do
        [ -e "$file" ] || continue
        listed="$listed $file"
        if [ "$file" = "$current" ] || is_in_use "$file"; then echo "file $file"; else echo "leftover $file"; fi
    done
    for file in $named; do
        if [ -e "$file" ] && ! is_listed "$file"; then listed="$listed $file"; echo "file $file"; fi
    done
    [ -d /etc/haproxy ] || [ -d /etc/nginx ] || return 0
    grep -Rhsv '^[[:space:]]*#' /etc/haproxy /etc/nginx --include='*.cfg' --include='*.conf' |
        grep -oE '(^|[[:space:]])(crt|ssl_certificate)[[:space:]]+/[^[:space:];]+' | sort -u | while read -r _ place; do
        grep -Rls 'BEGIN CERTIFICATE' "$place" | sed 's/^/file /'
    done
}
# KEY FILE…: prints the file, a tab and the first value of that key, for each kubeconfig that has one. It replaces its subshell.
settings() {
    wanted=$1
    shift
    exec awk -v key="$wanted:" '$1 == key && !seen[FILENAME]++ {
        sub(/^[^:]*: */, ""); gsub(/["\047\r]/, ""); if ($0 != "") print FILENAME "\t" $0 }' "$@" </dev/null
}
set --
for name in admin super-admin controller-manager scheduler kubelet; do
    [ ! -f "$etc/$name.conf" ] || set -- "$@" "$etc/$name.conf"
done

echo '[files]'
# awk would stop at a folder, and wait at a pipe.
list_files | while read -r place file; do
    printf '%s %s\n' "$place" "$file"
    [ ! -f "$file" ] || printf 'read %s\n' "$file"
done | awk "$public_blocks"'
    $1 != "read" { print; next }
    {
        file = substr($0, 6); isInside = count = 0
        # A bundle of public CAs has hundreds, and a chain has few.
        while ((getline line <file) > 0 && (count += line ~ /BEGIN CERTIFICATE/) <= 5) if (is_public(line)) print line
        close(file)
    }' || exit 1
[ $# = 0 ] || settings client-certificate-data "$@" | while IFS='	' read -r file data; do
    printf '\nkubeconfig %s\n' "$file"
    printf %s "$data" | base64 -d 2>/dev/null
done | awk "$public_blocks"'is_public($0) || /^kubeconfig \//' || exit 1
echo '[missing]'
[ $# = 0 ] || settings client-certificate "$@" | while IFS='	' read -r file path; do [ -e "$path" ] || echo "$path $file"; done
[ -n "$apiserver" ] && [ ! -e "$apiserver" ] && echo "$apiserver $etc/manifests/kube-apiserver.yaml"
for file in $server $peer; do [ -e "$file" ] || echo "$file $etc/manifests/etcd.yaml"; done
echo '[keys]'
for key in "$pki"/ca.key "$pki"/front-proxy-ca.key "$pki"/etcd/ca.key; do [ -e "$key" ] && echo "$key"; done
echo '[unfinished]'; print_file /var/lib/rollbook-host/certificates/unfinished
echo '[copies]'
for file in /root/.kube/config /home/*/.kube/config; do
    [ -f "$file" ] && [ ! -L "$file" ] && cmp -s "$etc/admin.conf" "$file" && echo "$file"
done
echo '[clients]'
ticks=
for folder in /proc/[0-9]*; do
    { read -r name <"$folder/comm"; } 2>/dev/null || continue
    case $name in kube-controller) file=controller-manager ;; kube-scheduler) file=scheduler ;; *) continue ;; esac
    { read -r stat <"$folder/stat"; } 2>/dev/null || continue
    [ -e "$etc/$file.conf" ] || continue
    set -- ${stat##*) }
    shift 19
    [ -n "$ticks" ] || ticks=$(getconf CLK_TCK 2>/dev/null) || ticks=100
    echo "kube-$file $etc/$file.conf $(($(stat -c %Y "$etc/$file.conf") - (now - uptime + $1 / ticks)))"
done
echo '[served]'
# ADDRESS:PORT FILE SIGN: asks only if the path SIGN exists. In a pipeline, all servers are asked at once, and no answers get mixed.
ask() {
    said=
    [ ! -e "$3" ] || said=$(timeout 4 openssl s_client -connect "$1" </dev/null 2>/dev/null)
    while IFS= read -r earlier; do printf '%s\n' "$earlier"; done
    case $said in *'-----BEGIN CERTIFICATE-----'*) ;; *) return 0 ;; esac
    printf 'served %s %s\n' "${1##*:}" "$2"
    with_lines "$said" prefixed '>'
}
if [ -n "$address" ] && command -v openssl >/dev/null && command -v timeout >/dev/null; then
    kubelet=/var/lib/kubelet/pki/kubelet-server-current.pem
    [ -e "$kubelet" ] || kubelet=/var/lib/kubelet/pki/kubelet.crt
    apiserver=${apiserver:-$pki/apiserver.crt}; server=${server:-$pki/etcd/server.crt}; peer=${peer:-$pki/etcd/peer.crt}
    case $address in *:*) address="[$address]" ;; esac
    ask "127.0.0.1:${port:-6443}" "$apiserver" "$apiserver" </dev/null | ask 127.0.0.1:10250 "$kubelet" /var/lib/kubelet |
        ask 127.0.0.1:2379 "$server" "$server" | ask "$address:2380" "$peer" "$peer" |
        awk "$public_blocks"'!sub(/^>/, "") || is_public($0)'
fi
echo '[end]'
