# Read-only: the fact `host.certificates`, parsed by HostCertificates.
# shellcheck disable=SC2086,SC3013 # lists are split into words on purpose; dash has -ef
. Access/Kubernetes/manifest-flags.sh
pki=$1 etc=$2 address=$3
# openssl spends most of its time on the system's CAs, which are not needed here.
export SSL_CERT_FILE=/dev/null
look() { openssl x509 -noout -startdate -enddate -fingerprint -sha256 -issuer 2>/dev/null; }
option() { manifest_flag "$etc/manifests/$1.yaml" "$2"; }
setting() { sed -n "s/^ *$2: *//p" "$1" 2>/dev/null | tr -d "\"'" | head -n 1; }
current=/var/lib/kubelet/pki/kubelet-client-current.pem
apiserver=$(option kube-apiserver tls-cert-file); port=$(option kube-apiserver secure-port)
server=$(option etcd cert-file); peer=$(option etcd peer-cert-file)
echo '[openssl]'; command -v openssl
echo '[now]'; date +%s
# The certificates that flags name, and those of an etcd that is a systemd unit.
flags='(tls-|peer-|proxy-client-)?cert-file|(peer-)?trusted-ca-file|(requestheader-)?client-ca-file|etcd-c(a|ert)file'
named=$(
    {
        for manifest in "$etc"/manifests/kube-[acs]*.yaml "$etc/manifests/etcd.yaml"; do manifest_flags "$manifest"; done
        unit=$(systemctl show etcd -p MainPID --value 2>/dev/null)
        cat "/proc/${unit:-0}/cmdline" "/proc/${unit:-0}/environ" 2>/dev/null | tr '\0' '\n'
    } | sed -En "s/^(--($flags|kubelet-client-certificate)|ETCD_(PEER_)?(CERT|TRUSTED_CA)_FILE)=//p"
)
# FILE: whether kubeadm makes it, or a configuration names it.
is_in_use() {
    case ${1#"$pki"/} in
    ca.crt | apiserver.crt | apiserver-kubelet-client.crt | apiserver-etcd-client.crt | front-proxy-ca.crt) ;;
    front-proxy-client.crt | etcd/ca.crt | etcd/server.crt | etcd/peer.crt | etcd/healthcheck-client.crt) ;;
    *)
        printf '%s\n' "$named" | grep -qxF -- "$1" ||
            grep -rqsF --exclude-dir=tmp -- "/${1##*/}" "$etc/" /var/lib/kubelet/config.yaml ;;
    esac
}
# FILE: prints its first certificate under the heading `file`, and the following ones under `chain`.
tell() {
    echo "file $1"
    look <"$1"
    count=$(grep -c 'BEGIN CERTIFICATE' "$1")
    for position in 2 3 4 5; do
        [ "$position" -le "$count" ] || break
        echo "chain $1"
        awk -v wanted="$position" '/BEGIN CERTIFICATE/ { seen++ } seen == wanted' "$1" | look
    done
}
echo '[files]'
told=
for file in "$pki"/*.crt "$pki"/etcd/*.crt "$current"; do
    [ -e "$file" ] || continue
    told="$told $file"
    if [ "$file" = "$current" ] || is_in_use "$file"; then tell "$file"; else echo "leftover $file"; look <"$file"; fi
done
is_told() {
    for other in $told; do [ ! "$1" -ef "$other" ] || return 0; done
    return 1
}
for file in $named; do
    if [ -e "$file" ] && ! is_told "$file"; then told="$told $file"; tell "$file"; fi
done
grep -Rhsv '^[[:space:]]*#' /etc/haproxy /etc/nginx --include='*.cfg' --include='*.conf' |
    grep -oE '(^|[[:space:]])(crt|ssl_certificate)[[:space:]]+/[^[:space:];]+' | sort -u | while read -r _ place; do
    grep -Rls 'BEGIN CERTIFICATE' "$place" | while read -r file; do tell "$file"; done
done
for file in admin super-admin controller-manager scheduler kubelet; do
    file=$etc/$file.conf
    data=$(setting "$file" client-certificate-data)
    [ -n "$data" ] && { echo "kubeconfig $file"; printf %s "$data" | base64 -d 2>/dev/null | look; }
done
echo '[missing]'
for file in admin super-admin controller-manager scheduler kubelet; do
    path=$(setting "$etc/$file.conf" client-certificate)
    [ -n "$path" ] && [ ! -e "$path" ] && echo "$path $etc/$file.conf"
done
[ -n "$apiserver" ] && [ ! -e "$apiserver" ] && echo "$apiserver $etc/manifests/kube-apiserver.yaml"
for file in $server $peer; do [ -e "$file" ] || echo "$file $etc/manifests/etcd.yaml"; done
echo '[keys]'
for key in "$pki"/ca.key "$pki"/front-proxy-ca.key "$pki"/etcd/ca.key; do [ -e "$key" ] && echo "$key"; done
echo '[unfinished]'; cat /var/lib/rollbook-host/certificates/unfinished 2>/dev/null
echo '[copies]'
for file in /root/.kube/config /home/*/.kube/config; do
    [ ! -L "$file" ] && cmp -s "$etc/admin.conf" "$file" && echo "$file"
done
echo '[clients]'
uptime=$(cut -d. -f1 /proc/uptime); now=$(date +%s); ticks=$(getconf CLK_TCK 2>/dev/null || echo 100)
for folder in /proc/[0-9]*; do
    { read -r name <"$folder/comm"; } 2>/dev/null || continue
    case $name in kube-controller) file=controller-manager ;; kube-scheduler) file=scheduler ;; *) continue ;; esac
    { read -r stat <"$folder/stat"; } 2>/dev/null || continue
    [ -e "$etc/$file.conf" ] || continue
    set -- ${stat##*) }
    shift 19
    echo "kube-$file $etc/$file.conf $(($(stat -c %Y "$etc/$file.conf") - (now - uptime + $1 / ticks)))"
done
echo '[served]'
ask() {
    said=$(timeout 4 openssl s_client -connect "$1" </dev/null 2>/dev/null | look)
    [ -n "$said" ] && printf 'served %s %s\n%s\n' "${1##*:}" "$2" "$said"
}
if [ -n "$address" ] && command -v openssl >/dev/null && command -v timeout >/dev/null; then
    kubelet=/var/lib/kubelet/pki/kubelet-server-current.pem
    [ -e "$kubelet" ] || kubelet=/var/lib/kubelet/pki/kubelet.crt
    apiserver=${apiserver:-$pki/apiserver.crt}; server=${server:-$pki/etcd/server.crt}; peer=${peer:-$pki/etcd/peer.crt}
    case $address in *:*) address="[$address]" ;; esac
    [ -e "$apiserver" ] && ask "127.0.0.1:${port:-6443}" "$apiserver" &
    [ -d /var/lib/kubelet ] && ask 127.0.0.1:10250 "$kubelet" &
    [ -e "$server" ] && ask 127.0.0.1:2379 "$server" &
    [ -e "$peer" ] && ask "$address:2380" "$peer" &
    wait
fi
echo '[end]'
