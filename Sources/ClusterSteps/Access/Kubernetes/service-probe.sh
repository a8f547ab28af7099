# Read-only: the fact `node.services`, parsed by ServiceProbe. $1 and $2 are address and port of the Service `kubernetes`.
#
# Few nodes have dig, so bash opens the sockets. Without bash, nothing is tried.
# shellcheck disable=SC2016 # expanded by bash
# `network_of` may name a process from whose network they are opened.
in_bash() { timeout 1 ${network_of:+nsenter -t "$network_of" -n} env -u BASH_ENV bash --norc -c "$@" 2>/dev/null; }

# One attempt may reach a terminating pod, so try three times.
connects() {
    for _ in 1 2 3; do
        if in_bash 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2"; then echo yes; return; fi
    done
    echo no
}
# NAME: a DNS query for its address, as printf escapes (RFC 1035, section 4.1).
question() {
    printf '%s' 'RB\001\000\000\001\000\000\000\000\000\000'
    for label in $(printf '%s\n' "$1" | tr . ' '); do printf '\\%03o%s' "${#label}" "$label"; done
    printf '%s' '\000\000\001\000\001'
}
# SERVER NAME: prints the answer's code, or `none`. dd makes one datagram of what bash would send line by line.
resolves() {
    for _ in 1 2 3; do
        code=$(in_bash 'exec 3<>"/dev/udp/$0/53" && printf "$1" | dd ibs=1 obs=512 >&3 && exec dd bs=512 count=1 <&3' \
            "$1" "$(question "$2")" | od -An -tu1 -j 3 -N 1 2>/dev/null)
        [ -z "$code" ] || { echo $((code % 16)); return; }
    done
    echo none
}
# KEY: its first value in the kubelet's configuration.
kubelet_setting() {
    sed -n "/^$1:/{s/^$1://; /[0-9a-z]/!n; p;}" "/var/lib/kubelet/config.yaml" 2>/dev/null |
        sed 's/#.*//; s/^ *- //' | grep -Eo '[0-9A-Za-z:.-]+' | head -n 1
}

command -v bash >/dev/null 2>&1 || { echo end; exit; }
[ -z "$1" ] || printf 'service\t%s\n' "$(connects "$1" "$2")" &
server=$(kubelet_setting clusterDNS)
domain=$(kubelet_setting clusterDomain)
[ -z "$server" ] || printf 'dns\t%s\t%s\n' "$server" "$(resolves "$server" "kubernetes.default.svc.${domain:-cluster.local}")"
wait
echo end
