# Waits until this master's controller manager or scheduler leads. If one fails as leader, a staged change is rolled back.
#
# The step's change may have no files. $1 seconds to take the leases. $2 is `must` if all others are paused meanwhile; with
# `may` another master may keep a lease, and the outcome is then `untested`. $3 the components.
# Sets: configuration elects ended lease namespace
. Components/ControlPlane/control-plane-rollback.sh
set_up_kubectl "$1" "$2" "$3" "$4"
open_change "$5"
find_changed_components
shift 5
leases_due=$((start + $1))
duty=$2
programs=$3

give_up() {
    [ -z "$changed" ] || roll_back "$1"
    fail "$1"
}
is_running() { [ -n "$(processes "$1")" ]; }
# Sets `ended` to a component whose process is no longer among `watched`.
has_one_ended() {
    for ended in $programs; do
        have_one_in_common "$(processes "$ended")" "$watched" || return 0
    done
    return 1
}
# The lease names only the host. Its last holder may be the previous process, so wait until the lease is renewed.
leads() {
    local now before
    now=$(run_kubectl -n "$namespace" get lease "$lease" -o 'jsonpath={.spec.holderIdentity} {.spec.renewTime}' 2>/dev/null) || return 1
    case $now in "$(uname -n)_"*) ;; *) return 1 ;; esac
    before=$seen
    seen=$now
    [ -n "$before" ] && [ "$before" != "$now" ]
}
leads_or_one_has_ended() {
    sleep 1
    has_one_ended || leads
}
# COMPONENT: sets `elects`, `lease` and `namespace`. A scheduler may have them in its configuration file.
read_election() {
    local manifest
    manifest=$kubernetes/manifests/$1.yaml
    pick_flag "$manifest" config
    configuration=${picked:-/dev/null}
    pick_flag "$manifest" leader-elect
    elects=${picked:-$(configured leaderElect true)}
    pick_flag "$manifest" leader-elect-resource-name
    lease=${picked:-$(configured resourceName "$1")}
    pick_flag "$manifest" leader-elect-resource-namespace
    namespace=${picked:-$(configured resourceNamespace kube-system)}
}
# KEY DEFAULT
configured() { sed -n "s/^ *$1: *[\"']*\([a-z0-9.-]*\).*/\1/p" "$configuration" 2>/dev/null | grep -m 1 . || echo "$2"; }

watched=
for program in $programs; do
    within 15 is_running "$program" || give_up "$program does not run: $(last_words "$program")"
    watched="$watched $(processes "$program")"
done
is_untested=
for program in $programs; do
    read_election "$program"
    [ "$elects" != false ] || continue
    echo "waiting for $program to lead"
    seen=
    # Two renewals must fit into the wait.
    seconds=$((leases_due - $(date +%s)))
    if within $((seconds < 10 ? 10 : seconds)) leads_or_one_has_ended; then continue; fi
    [ "$duty" = may ] || give_up "$program did not take the lead within $1 s"
    is_untested=yes
done
# The controllers start one after another.
if within 15 has_one_ended; then give_up "$ended crashes as leader: $(last_words "$ended")"; fi
[ -z "$is_untested" ] || end_as untested
