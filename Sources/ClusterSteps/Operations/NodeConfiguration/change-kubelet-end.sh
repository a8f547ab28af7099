# The change is verified, so the kubelet's old configuration is no longer needed for a rollback.
. Operations/NodeConfiguration/kubelet-configuration.sh
open_kubelet_change
discard_change
