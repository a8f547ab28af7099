# `again ARGS…`: etcdctl, repeated for up to a minute while etcd waits for contact with all members.
#
# After a start or promotion etcd refuses changes for about 5 s (its HealthInterval). Source: etcd's `server.go`,
# `strictReconfigCheck`, and recordings.
. Components/Etcd/etcd-access.sh

again() {
    i=0
    until said=$(E "$@" 2>&1); do
        case $said in
        *'unhealthy cluster'* | *'not enough started members'* | *'in sync with leader'* | *'leader changed'*) ;;
        *) printf '%s\n' "$said" >&2; return 1 ;;
        esac
        i=$((i + 1)); [ "$i" -lt "${PATIENCE:-30}" ] || { printf '%s\n' "$said" >&2; return 1; }
        sleep 2
    done
}
members() { E -w json member list | tr -d '\n'; }
