# Gives the kubelet the configuration that it had before an unproven change. $1 the reason.
. Operations/NodeConfiguration/kubelet-configuration.sh
go_back "$1"
