# Read-only: the fact `host.resolution`, parsed by NameResolution.
. Access/Kubernetes/kubelet-files.sh
. Basics/file-reading.sh
etc=$1
own=$(uname -n)
echo '[hostname]'; echo "$own"
echo '[addresses]'; ip -o addr show scope global 2>/dev/null | while read -r _ _ _ address _; do echo "${address%%/*}"; done
echo '[servers]'
servers=
for file in admin kubelet controller-manager scheduler; do
    file=$etc/$file.conf
    [ -f "$file" ] || continue
    server=$(sed -n '\#^ *server: *https\{0,1\}://\([^/]*\).*#{s//\1/p;q;}' "$file" 2>/dev/null)
    case $server in '['*) continue ;; esac
    server=${server%:*}
    case $server in *[!0-9.]*) echo "$file $server"; servers="$servers $server" ;; esac
done
echo '[resolver]'; echo /etc/resolv.conf; print_file /etc/resolv.conf
echo '[pods]'
file=$(kubelet_flag resolv-conf || kubelet_setting resolvConf)
if [ -z "$file" ]; then
    file=/etc/resolv.conf
    systemctl is-active --quiet systemd-resolved 2>/dev/null && file=/run/systemd/resolve/resolv.conf
fi
echo "$file"; print_file "$file"
echo '[lookups]'
add_addresses() { for line; do answer="$answer ${line%% *}"; done; }
ask() {
    said=$(timeout 5 getent ahosts "$1" 2>/dev/null)
    answer="$1 $?"
    with_lines "$said" add_addresses
    echo "$answer"
}
asked=' '
for name in localhost registry.k8s.io "$own" $servers; do
    case $asked in *" $name "*) continue ;; esac
    asked="$asked$name "
    ask "$name" &
done
wait
echo '[end]'
