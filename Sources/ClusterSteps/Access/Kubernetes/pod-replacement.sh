# Defines `replace_pod COMPONENT`, which makes the kubelet start a static pod anew.
#
# A new pod must wait for the end of the old one, and the kubelet tries it again only after 10 to 15 s (`allowPodStart` in its source).
# A second change of the manifest after that end starts a pod at once.
# Reads: kubernetes
. Access/Kubernetes/static-pod.sh
. Basics/shell-basics.sh

# COMPONENT: prints each uid between spaces. The kubelet keeps such a folder from the start of the container until the pod has ended.
pod_uids() {
    local folder
    for folder in /var/lib/kubelet/pods/*/containers/"$1"; do
        folder=${folder%/containers/*}
        # Only the uid of a static pod has no dashes.
        case ${folder##*/} in *[!0-9a-f]*) ;; *) printf ' %s ' "${folder##*/}" ;; esac
    done
}
has_pod_folder() { [ -n "$(pod_uids "$1")" ]; }
# COMPONENT OLD_UIDS: this also sees a pod whose process exits at once, as with a wrong flag.
has_new_pod() {
    local uid
    for uid in $(pod_uids "$1"); do
        have_one_in_common "$uid" "$2" || return 0
    done
    return 1
}
has_no_pod() { ! has_pod_folder "$1" && [ -z "$(processes "$1")" ]; }
has_ended_or_is_replaced() { has_no_pod "$1" || is_restarted "$1" "$2"; }
# COMPONENT: whether the old pod ends well before the kubelet's next try. It follows the change of the manifest.
ends_early() (
    has_pod_folder "$1" || exit 1
    of_old_pod=$(processes "$1")
    # A label counts seconds.
    sleep 1
    within 6 has_ended_or_is_replaced "$1" "$of_old_pod" && has_no_pod "$1"
)
replace_pod() (
    relabel "$kubernetes/manifests/$1.yaml"
    if ends_early "$1"; then relabel "$kubernetes/manifests/$1.yaml"; fi
)
