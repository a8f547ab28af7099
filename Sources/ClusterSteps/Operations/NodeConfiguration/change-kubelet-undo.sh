# Restores the configuration that the kubelet had before an unverified change. $1 the reason.
. Operations/NodeConfiguration/kubelet-configuration.sh
open_kubelet_change
roll_back "$1"
