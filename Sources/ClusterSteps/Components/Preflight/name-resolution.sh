# Read-only: the fact `host.resolution`, parsed by NameResolution.
# Sets: answer
. Access/Kubernetes/kubelet-files.sh
. Basics/file-reading.sh
. Access/Kubernetes/yaml-values.sh
read_kubelet
etc=$1
own=$(uname -n)
echo '[hostname]'; echo "$own"
# LINE…, each as `2: eth0    inet 10.1.1.5/24 …`
print_addresses() {
    local line rest address
    for line; do
        rest=${line#* }
        address=${rest#* inet* }
        echo "${address%%[/ ]*}"
    done
}
echo '[addresses]'; with_lines "$(ip -o addr show scope global 2>/dev/null)" print_addresses
echo '[servers]'
servers=
for file in admin kubelet controller-manager scheduler; do
    file=$etc/$file.conf
    server=$(server_of "$file")
    server=${server#*://}
    server=${server%%/*}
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
add_addresses() {
    local line
    for line; do answer="$answer ${line%% *}"; done
}
ask() {
    local said answer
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
