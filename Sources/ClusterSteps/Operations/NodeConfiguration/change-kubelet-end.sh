# The change is verified, so the kubelet's old configuration is no longer needed for a rollback.
. Operations/NodeConfiguration/kubelet-configuration.sh
discard
