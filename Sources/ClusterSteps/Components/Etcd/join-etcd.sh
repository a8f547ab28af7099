# Starts etcd as a new member of an existing cluster. $1 run, $2 all members as `--initial-cluster` wants them.
#
# The original file is saved in the folder of parked manifests.
. Components/Etcd/etcd-parking.sh
. Access/Kubernetes/manifest-editing.sh
find_etcd_installation "$1"
shift

# MEMBERS_KEY STATE_KEY SEPARATOR: sets both in the unit's file of settings, and adds them if they are not there.
#
# A line that already says the same stays as it is. Otherwise Kubespray's next run would write its own again, and restart the member.
set_unit_settings() {
    local edited
    edited=$(awk -v members_key="$1" -v state_key="$2" -v separator="$3" -v members="$members" '
        function is_same(list,   count, given) {
            count = split(list, given, ",")
            if (count != split(members, wanted, ",")) return 0
            for (i = 1; i <= count; i++) if (!index("," list ",", "," wanted[i] ",")) return 0
            return 1
        }
        { key = $0; sub(/^ */, "", key); sub(/ *[=:].*/, "", key); value = $0; sub(/^[^=:]*[=:] */, "", value); gsub(/["\047]/, "", value) }
        key == members_key { if (!has_members++) print (is_same(value) ? $0 : members_key separator members); next }
        key == state_key { if (!has_state++) print (value == "existing" ? $0 : state_key separator "existing"); next }
        { print }
        END {
            if (!has_members) print members_key separator members
            if (!has_state) print state_key separator "existing"
        }' "$etcd_source") || exit 1
    [ "$edited" = "$(cat "$etcd_source")" ] || printf '%s\n' "$edited" | replace "$etcd_source" || exit 1
}

obstacle=$(obstacle_to_joining) || exit 1
[ -z "$obstacle" ] || fail "$obstacle"
members=$2
umask 077
mkdir -p "${parked_etcd%/*}"
before=${parked_etcd%/*}/etcd-joined-with.$1
[ -e "$before" ] || copy_file "$etcd_source" "$before" || exit 1
if [ "$etcd_form" = static-pod ]; then
    set_flags "$etcd_source" "--initial-cluster=$members" --initial-cluster-state=existing
elif [ "$etcd_source" = "$etcd_config_file" ]; then
    set_unit_settings initial-cluster initial-cluster-state ': '
else
    set_unit_settings ETCD_INITIAL_CLUSTER ETCD_INITIAL_CLUSTER_STATE =
fi
start_etcd learner
