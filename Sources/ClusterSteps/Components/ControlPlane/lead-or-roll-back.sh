# Waits until this master's changed controller manager leads, and rolls the change back if it fails as leader.
#
# $1 the staged change, $2 seconds for it to take the lease. $3 is `must` if all others are paused meanwhile; with `may`
# another master may keep the lease, and the outcome is then `untested`.
. Components/ControlPlane/control-plane-rollback.sh
allowed=$1
duty=$2
program=kube-controller-manager
manifest=$kubernetes/manifests/$program.yaml
pick_flag "$manifest" leader-elect; elects=$picked
pick_flag "$manifest" leader-elect-resource-name; lease=$picked
pick_flag "$manifest" leader-elect-resource-namespace; namespace=$picked
watched=$(processes $program)
seen=

has_ended() { [ -z "$watched" ] || [ "$(processes $program)" != "$watched" ]; }
# The lease names only the host. Its last holder may be the previous process, so wait until the lease is renewed.
leads() {
    [ "$elects" != false ] || return 0
    now=$(K -n "${namespace:-kube-system}" get lease "${lease:-$program}" \
        -o 'jsonpath={.spec.holderIdentity} {.spec.renewTime}' 2>/dev/null) || return 1
    case $now in "$(uname -n)_"*) ;; *) return 1 ;; esac
    before=$seen
    seen=$now
    [ -n "$before" ] && [ "$before" != "$now" ]
}
leads_or_has_ended() { sleep 1; has_ended || leads; }

echo "waiting for $program to lead"
if ! within "$allowed" leads_or_has_ended; then
    [ "$duty" = must ] || end_as untested
    roll_back "$program did not take the lead within $allowed s"
fi
# Its controllers start one after another.
if within 15 has_ended; then roll_back "$program crashes as leader: $(last_words $program)"; fi
