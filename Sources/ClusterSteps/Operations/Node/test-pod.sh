# Has the node's kubelet start a pod, with the pod network, and removes it again.
#
# It is a static pod, so that a node can check a change and roll it back without the admin machine. The node must be drained:
# the kubelet would evict other pods to make room for a static one.
#
#   set_up_test_pod             comes first
#   runs_test_pod IMAGE PULL_POLICY SECONDS
#   pause_image                 prints the newest that the node has
#   kubelet_complaint SINCE     prints why the kubelet has ended, or else why the test pod does not run
# Reads: static_pods
# Sets: test_manifest tests
. Basics/file-writing.sh
. Access/Kubernetes/runtime-client.sh
. Access/Kubernetes/kubelet-files.sh
tests=0

set_up_test_pod() {
    read_kubelet
    find_static_pods
    test_manifest=$static_pods/rollbook-test.yaml
}
pause_image() { list_images | grep '/pause[^/@]*:[0-9]' | sort -V | tail -n 1; }
runs_container() {
    local container
    if has_crictl; then
        [ -n "$(crictl ps --quiet --state running --name "^$1\$" 2>/dev/null)" ]
        return
    fi
    for container in $(pods_ctr --timeout 10s containers list --quiet "labels.\"io.kubernetes.container.name\"==$1" 2>/dev/null); do
        if pods_ctr --timeout 10s tasks list 2>/dev/null | grep -q "^$container .* RUNNING"; then return 0; fi
    done
    return 1
}
has_ended() { ! runs_container "$1"; }
remove_test_pod() { [ -z "$static_pods" ] || rm -f -- "$test_manifest"; }
runs_test_pod() {
    local test_name has_run
    [ -n "$static_pods" ] && [ -n "$1" ] || return 1
    # Use a unique name, so that a container of an earlier test is not mistaken for this one.
    tests=$((tests + 1))
    test_name=rollbook-test-$$-$tests
    replace "$test_manifest" <<POD || return 1
apiVersion: v1
kind: Pod
metadata: { name: $test_name, namespace: kube-system, labels: { rollbook.io/test: pod } }
spec:
  terminationGracePeriodSeconds: 1
  containers: [{ name: $test_name, image: "$1", imagePullPolicy: $2 }]
POD
    within "$3" runs_container "$test_name"
    has_run=$?
    remove_test_pod
    within 30 has_ended "$test_name"
    return "$has_run"
}
kubelet_complaint() (
    log=$(journalctl -q -o cat -u kubelet --since "@$1")
    fatal=$(printf '%s\n' "$log" | grep -E 'command failed|Failed to start ContainerManager|^F[0-9]{4} |^Error: ')
    of_pod=$(printf '%s\n' "$log" | grep -E '(Error syncing pod|Pod admission denied).*rollbook-test-')
    printf '%s\n' "${fatal:-${of_pod:-see journalctl -u kubelet}}" | tail -n 1 |
        sed -E 's/.* (err|message)="//; s/" pod=".*//; s/, path: &.*//; s/.*desc = //; s/\\//g; s/ "[0-9a-f]{64}"//g; s/"$//' | cut -c1-400
)
