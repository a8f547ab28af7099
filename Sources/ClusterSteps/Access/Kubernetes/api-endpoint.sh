# Defines `endpoint FILE`, which prints the name that a kubeconfig has for the API servers; nothing for an address.
#
# With a name as controlPlaneEndpoint kubeadm leaves the VIP's address out of the certificates: clients ask for that name.
endpoint() { sed -n 's#^ *server: *https://\([^]:/[]*\).*#\1#p' "$1" 2>/dev/null | grep -m 1 '[^0-9.]'; }
