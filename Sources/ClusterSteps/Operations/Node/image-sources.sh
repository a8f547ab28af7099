# Read-only: defines `describe_image_sources`, which prints what missing-images.sh needs to ask registries as containerd does.
#
# It prints `unsupported` if ctr cannot do that.
# Reads: of_daemon
# Sets: configured
. Access/Kubernetes/runtime-client.sh

describe_image_sources() {
    configured=$(containerd_configuration)
    if ! command -v ctr >/dev/null 2>&1 || has_inline_registries; then
        echo unsupported
        return
    fi
    printf 'folder '
    registries_folder
    echo
    read_daemon environ
    with_lines "$of_daemon" prefixed 'variable '
    with_lines "$(ctr --namespace k8s.io --timeout 5s images list --quiet 2>/dev/null)" prefixed 'present '
}
