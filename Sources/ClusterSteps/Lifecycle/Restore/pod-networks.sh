# Read-only: the fact `node.pod-networks`, parsed by PodNetworks. It asks the kernel, so it works with every container runtime.
own=$(readlink /proc/1/ns/net)
processes=$(ps -e -o pid=,etimes=) || exit 1

echo '[ipam]'
# The container runtime uses the first of these files, and Multus passes the work on to the next.
for file in "/etc/cni/net.d"/*; do
    case $file in *.conf | *.conflist | *.json) ;; *) continue ;; esac
    tr -d ' \t\r\n' <"$file" | grep -Eo '"type":"(calico-ipam|whereabouts|kube-ovn|spiderpool)"' | cut -d'"' -f4
    grep -q multus "$file" || break
done

echo '[api-server]'
ps -C kube-apiserver -o etimes=

echo '[pods]'
# The oldest process in a pod's network is as old as that network. CRI-O's conmon is older, but stays in the host's network.
seen=
printf '%s\n' "$processes" | sort -k2,2nr -k1,1n | awk '{
    file = "/proc/" $1 "/cgroup"; uid = ""
    while (uid == "" && (getline line <file) > 0)
        if (line ~ /kubepods/ && match(line, /pod[0-9a-f]+([-_][0-9a-f]+)+/)) uid = substr(line, RSTART + 3, RLENGTH - 3)
    close(file); gsub(/_/, "-", uid)
    if (uid != "") print $1, $2, uid
}' | while read -r pid age uid; do
    case $seen in *"$uid"*) continue ;; esac
    network=$(readlink "/proc/$pid/ns/net") && [ "$network" != "$own" ] || continue
    seen="$seen $uid"
    addresses=$({
        awk '/32 host LOCAL/ && above !~ /^(127|169[.]254)[.]/ { print above } { above = $2 }' "/proc/$pid/net/fib_trie"
        awk '$4 == "00" { print $1 }' "/proc/$pid/net/if_inet6" | sed 's/..../&:/g; s/:$//'
    } 2>/dev/null | sort -u | tr '\n' ' ')
    echo "$uid $age $addresses"
done
echo '[end]'
