# Lets an old etcd that other hosts use stop without a failed request. It stops nothing.
#
#   drain_etcd URL VERSION    just before etcd is stopped; URL is that of its clients
#   drain_etcd_pod            the same, for the static pod
#
# Before 3.5.18, etcd cuts its open requests at SIGTERM, and an API server does not repeat a write that may have been applied. But etcd
# also tells each client which request was the last to arrive (HTTP/2's GOAWAY), and gRPC sends all later ones to another member. So the
# drain keeps new requests from arriving, and lets the open ones finish.
# Reads: kubernetes
. Access/Kubernetes/api-server-of-etcd.sh

# VERSION, such as 3.5.16 or v3.6.4-0. A version that is not known counts as an old one.
finishes_its_requests() {
    printf '%s\n' "${1#v}" | awk -F '[.-]' '
        /^3[.][0-9]+[.][0-9]+/ && ($2 > 5 || ($2 == 5 && $3 >= 18)) { found = 1 }
        END { exit !found }'
}
# URL
has_client_on_another_host() {
    cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v port="$(printf %04X "${1##*:}")" '
        { split($2, own, ":"); split($3, other, ":") }
        $4 == "01" && own[2] "" == port && own[1] "" != other[1] { found = 1 }
        END { exit !found }'
}
is_port_closed() { ! is_port_open "$1"; }

# URL: drops the packets that carry data, which TCP sends again. Bare acknowledgements pass, or etcd could not send its answers.
#
# The kernel takes the port out of the set after 3 s, so a script that is killed leaves no rule that matches. TCP tries again just after
# that time, and then only after 6 s, which is longer than a leader may take to renew its lease.
# Loopback is left alone, because etcd closes one address after the other, and would wait for its own connection there.
hold_etcd_requests() {
    nft -f - <<RULES
table inet rollbook_etcd_drain {
    set held {
        type inet_service
        flags timeout
        elements = { ${1##*:} timeout 3s }
    }
    chain input {
        type filter hook input priority 0;
        ip daddr 127.0.0.0/8 accept
        ip6 daddr ::1 accept
        tcp dport @held tcp flags & psh == psh drop
        tcp dport @held meta length > 120 drop
    }
}
RULES
}
# URL: for the background only.
release_etcd_requests() {
    # A redirection of the call would keep a copy of the output open, and a caller that reads it would wait.
    exec </dev/null >/dev/null 2>&1
    within 5 is_port_closed "$1"
    nft delete table inet rollbook_etcd_drain
}

drain_etcd() (
    ! finishes_its_requests "$2" || exit 0
    has_client_on_another_host "$1" 2>/dev/null || exit 0
    if ! hold_etcd_requests "$1" >/dev/null 2>&1; then
        echo 'nft is missing or has failed, so the stop of this etcd may cut a few requests'
        exit 0
    fi
    release_etcd_requests "$1" &
    echo 'holding back new requests to etcd'
    # The stop must follow well within 2 s, after which an API server's check of etcd fails.
    sleep 0.5
)
drain_etcd_pod() (
    [ -f "$kubernetes/manifests/etcd.yaml" ] || exit 0
    image=$(image_of "$kubernetes/manifests/etcd.yaml")
    image=${image%%@*}
    drain_etcd "$(etcd_client_url)" "${image##*:}"
)
