# Read-only: defines `probe_services DNS ADDRESS PORT POD…`, which prints the rows of ServiceProbe.
#
# DNS is what `kubelet_dns` prints. ADDRESS and PORT are those of the Service `kubernetes`, and each POD is a DNS pod, as ADDRESS/PORT.
# Few nodes have dig, so bash opens the sockets. Without bash, no problem is reported.
# `network_of` may name a process from whose network they are opened.
# Reads: network_of timeout_factor
# Sets: bash_output dns_query

# SCRIPT VALUE…: sets `bash_output`.
in_bash() {
    bash_output=$(timeout "${timeout_factor:-1}" ${network_of:+nsenter -t "$network_of" -n} bash --norc -c "$@" 2>/dev/null)
}

# One attempt may reach a terminating pod, so try three times.
connects() {
    for _ in 1 2 3; do
        if in_bash 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2"; then printf 'service\tyes\n'; return; fi
    done
    printf 'service\tno\n'
}
# NAME: sets `dns_query` to a DNS query for its address, as printf escapes (RFC 1035, section 4.1).
make_query() {
    local labels label
    dns_query='RB\001\000\000\001\000\000\000\000\000\000'
    labels=${1%.}.
    while [ -n "$labels" ]; do
        label=${labels%%.*}
        labels=${labels#*.}
        dns_query="$dns_query\\0$((${#label} / 8))$((${#label} % 8))$label"
    done
    dns_query=$dns_query'\000\000\001\000\001'
}
# ADDRESS/PORT WORD: prints a row with the code of the answer to `dns_query`, or `none`.
# The query contains a newline, and the printf of bash or of Rust's coreutils writes line by line. dd makes one datagram of it.
resolves() {
    local code
    for _ in 1 2 3; do
        in_bash 'exec 3<>"/dev/udp/$0" && printf "$1" | dd ibs=1 obs=512 >&3 && exec od -An -tu1 -N 4 <&3' "$1" "$dns_query"
        # The code is in the last of these four bytes.
        code=${bash_output##* }
        [ -z "$code" ] || break
    done
    code=${code:+$((code % 16))}
    printf '%s\t%s\t%s\n' "$2" "${1%/*}" "${code:-none}"
}

probe_services() {
    local server domain pod
    command -v bash >/dev/null 2>&1 || return 0
    server=${1% *}
    domain=${1#* }
    [ -z "$2" ] || connects "$2" "$3" &
    shift 3
    if [ -n "$server" ]; then
        make_query "kubernetes.default.svc.${domain:-cluster.local}"
        for pod; do resolves "$pod" dns-pod & done
        resolves "$server/53" dns
    fi
    wait
}
