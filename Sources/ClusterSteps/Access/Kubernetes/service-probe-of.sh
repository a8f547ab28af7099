# Read-only: the fact `node.services`, parsed by ServiceProbe. $1 is what `kubelet_dns` prints. $2 and $3 are address and port of the
# Service `kubernetes`; the other values are DNS pods, as ADDRESS/PORT.
#
# Few nodes have dig, so bash opens the sockets, unless the quick probe has got all answers. Without bash, no problem is reported.
# shellcheck disable=SC2016 # expanded by bash
. Access/Kubernetes/service-probe-quick.sh
# `network_of` may name a process from whose network they are opened. The function replaces its subshell.
in_bash() { exec timeout "${timeout_factor:-1}" ${network_of:+nsenter -t "$network_of" -n} bash --norc -c "$@" 2>/dev/null; }

# One attempt may reach a terminating pod, so try three times.
connects() {
    for _ in 1 2 3; do
        if (in_bash 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2"); then printf 'service\tyes\n'; return; fi
    done
    printf 'service\tno\n'
}
# NAME: sets `query` to a DNS query for its address, as printf escapes (RFC 1035, section 4.1).
make_query() {
    query='RB\001\000\000\001\000\000\000\000\000\000'
    labels=${1%.}.
    while [ -n "$labels" ]; do
        label=${labels%%.*}
        labels=${labels#*.}
        query="$query\\0$((${#label} / 8))$((${#label} % 8))$label"
    done
    query=$query'\000\000\001\000\001'
}
# ADDRESS/PORT WORD: prints a row with the code of the answer to `query`, or `none`.
# dd makes one datagram of what bash would send line by line.
resolves() {
    for _ in 1 2 3; do
        code=$(in_bash 'exec 3<>"/dev/udp/$0" && printf "$1" | dd ibs=1 obs=512 >&3 && exec od -An -tu1 -N 4 <&3' "$1" "$query")
        # The code is in the last of these four bytes.
        code=${code##* }
        [ -z "$code" ] || break
    done
    code=${code:+$((code % 16))}
    printf '%s\t%s\t%s\n' "$2" "${1%/*}" "${code:-none}"
}

server=${1% *}
domain=${1#* }
name=kubernetes.default.svc.${domain:-cluster.local}
shift
if probe_quickly "$name" "${server:+$server/53}" "$@"; then echo end; exit; fi
command -v bash >/dev/null 2>&1 || { echo end; exit; }
[ -z "$1" ] || connects "$1" "$2" &
shift 2
if [ -n "$server" ]; then
    make_query "$name"
    for pod; do resolves "$pod" dns-pod & done
    resolves "$server/53" dns
fi
wait
echo end
