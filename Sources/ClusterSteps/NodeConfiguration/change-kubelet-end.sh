# The change is proven, so the kubelet's old configuration is no longer a way back.
. NodeConfiguration/kubelet-configuration.sh
rm -rf "$unproven"
