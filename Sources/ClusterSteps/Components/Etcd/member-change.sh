# Defines `print_members`, and `change_members SECONDS ARGUMENT…`: etcdctl, repeated while etcd waits for contact with all members.
#
# After a start or promotion etcd refuses changes for about 5 s (its HealthInterval). Source: etcd's `server.go`,
# `strictReconfigCheck`, and recordings.
# Sets: etcdctl_said
. Components/Etcd/etcd-client.sh

change_members() {
    local tries
    tries=$(($1 / 2))
    shift
    until etcdctl_said=$(run_etcdctl "$@" 2>&1); do
        case $etcdctl_said in
        *'unhealthy cluster'* | *'not enough started members'* | *'in sync with leader'* | *'leader changed'*) tries=$((tries - 1)) ;;
        *) tries=0 ;;
        esac
        if [ "$tries" -le 0 ]; then
            printf '%s\n' "$etcdctl_said" >&2
            return 1
        fi
        sleep 2
    done
}
print_members() { run_etcdctl -w json member list | tr -d '\n'; }
