# Read-only: the fact `node.services`, parsed by ServiceProbe. $1 and $2 are address and port of the Service `kubernetes`; the other
# values are DNS pods, as ADDRESS/PORT.
#
# Few nodes have dig, so bash opens the sockets. Without bash, nothing is tried.
# shellcheck disable=SC2016 # expanded by bash
. Access/Kubernetes/kubelet-files.sh
unset BASH_ENV
# `network_of` may name a process from whose network they are opened.
in_bash() { timeout 1 ${network_of:+nsenter -t "$network_of" -n} bash --norc -c "$@" 2>/dev/null; }

# One attempt may reach a terminating pod, so try three times.
connects() {
    for _ in 1 2 3; do
        if in_bash 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2"; then printf 'service\tyes\n'; return; fi
    done
    printf 'service\tno\n'
}
# NAME: a DNS query for its address, as printf escapes (RFC 1035, section 4.1).
question() (
    IFS=.
    printf '%s' 'RB\001\000\000\001\000\000\000\000\000\000'
    for label in $1; do printf '\\%03o%s' "${#label}" "$label"; done
    printf '%s' '\000\000\001\000\001'
)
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
# Prints the kubelet's first name server, a blank, and the cluster's domain.
kubelet_settings() {
    # The last file wins, and in each file the first value.
    with_lines "$(kubelet_files)" exec awk '
        FNR == 1 { key = ""; split("", isSet) }
        { sub(/#.*/, "") }
        /^[a-zA-Z]+:/ { key = substr($0, 1, index($0, ":") - 1); $0 = substr($0, length(key) + 2) }
        !(key in isSet) && match($0, /[0-9A-Za-z:][0-9A-Za-z:.-]*/) { isSet[key]; value[key] = substr($0, RSTART, RLENGTH) }
        END { print value["clusterDNS"], value["clusterDomain"] }' </dev/null
}

command -v bash >/dev/null 2>&1 || { echo end; exit; }
[ -z "$1" ] || connects "$1" "$2" &
shift 2
settings=$(kubelet_settings)
server=${settings% *}
domain=${settings#* }
if [ -n "$server" ]; then
    query=$(question "kubernetes.default.svc.${domain:-cluster.local}")
    for pod; do resolves "$pod" dns-pod & done
    resolves "$server/53" dns
fi
wait
echo end
