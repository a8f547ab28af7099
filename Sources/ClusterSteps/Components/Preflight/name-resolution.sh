# Read-only: the fact `host.resolution`, parsed by NameResolution.
# shellcheck disable=SC2046,SC2086 # lists are split into words on purpose
. Access/Kubernetes/kubelet-files.sh
etc=$1
echo '[hostname]'; uname -n
echo '[addresses]'; ip -o addr show scope global 2>/dev/null | while read -r _ _ _ address _; do echo "${address%%/*}"; done
echo '[servers]'
servers=
for file in admin kubelet controller-manager scheduler; do
    file=$etc/$file.conf
    server=$(sed -n 's#^ *server: *https\{0,1\}://\([^/]*\).*#\1#p' "$file" 2>/dev/null | head -n 1)
    case $server in '['*) continue ;; esac
    server=${server%:*}
    case $server in *[!0-9.]*) echo "$file $server"; servers="$servers $server" ;; esac
done
echo '[resolver]'; echo /etc/resolv.conf; cat /etc/resolv.conf 2>/dev/null
echo '[pods]'
file=$(kubelet_flag resolv-conf | grep . || kubelet_setting resolvConf)
if [ -z "$file" ]; then
    file=/etc/resolv.conf
    systemctl is-active --quiet systemd-resolved 2>/dev/null && file=/run/systemd/resolve/resolv.conf
fi
echo "$file"; cat "$file" 2>/dev/null
echo '[lookups]'
ask() {
    said=$(timeout 5 getent ahosts "$1" 2>/dev/null); code=$?
    echo "$1 $code" $(printf '%s\n' "$said" | cut -d' ' -f1)
}
for name in $(printf '%s\n' localhost registry.k8s.io "$(uname -n)" $servers | sort -u); do ask "$name" & done
wait
echo '[end]'
