# shellcheck shell=sh
# HAProxy shows master2 between UP and DOWN, for as long as a test needs: $1 is `make`, `pass` or `undo`.
configuration=/etc/haproxy/conf.d/10-kubernetes-api.cfg

tell() {
    python3 -c '
import socket, sys
s = socket.socket(socket.AF_UNIX)
s.connect("/run/haproxy/admin.sock")
s.sendall(sys.argv[1].encode() + b"\n")
print(s.makefile().read())
' "$1"
}
wait_for() {
    for _ in $(seq 30); do
        if tell 'show stat' | grep -q "^k8s-api-backend,master2,.*,$1,"; then return; fi
        sleep 1
    done
    echo "HAProxy does not show master2 as $1" >&2
    exit 1
}

case $1 in
make)
    sed -i 's/ fall 2 / fall 900 /' "$configuration"
    systemctl reload haproxy
    # After a reload, a server goes DOWN with its first failed check, unless it has passed one.
    sleep 3
    wait_for UP
    tell 'set server k8s-api-backend/master2 check-port 1'
    wait_for 'UP [0-9]*/900'
    ;;
pass) tell 'set server k8s-api-backend/master2 check-port 6443' ;;
undo)
    sed -i 's/ fall 900 / fall 2 /' "$configuration"
    systemctl reload haproxy
    ;;
esac
