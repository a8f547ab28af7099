# $1 the configuration of keepalived.
. Basics/unit-states.sh
. Components/LoadBalancer/balancing-process.sh

# LINE…, each as `2: eth0    inet 10.1.1.5/24 …`
print_addresses() {
    local line rest link address
    for line; do
        rest=${line#* }
        link=${rest%% *}
        address=${rest#* inet* }
        echo "$link ${address%% *}"
    done
}

echo '[addresses]'
if command -v ip >/dev/null 2>&1; then
    with_lines "$(ip -o addr show)" print_addresses
else
    echo 'no ip'
fi
echo '[keepalived]'; print_unit_states keepalived
echo '[configured]'; [ -s "$1" ] && echo yes
echo '[processes]'; balancing
echo '[end]'
