# The change is proven, so the kubelet's old configuration is no longer a way back.
. Operations/NodeConfiguration/kubelet-configuration.sh
rm -rf "$unproven"
