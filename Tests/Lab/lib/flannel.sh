# shellcheck shell=bash
# `lab up --network flannel`: flannel with VXLAN is the only way between the pods of different nodes.

has_flannel() { [[ $LAB_POD_NETWORK == flannel ]]; }

remove_bridge_network() { # ROOT
    rm "$1/etc/cni/net.d/10-lab.conflist"
    : >"$1$LAB_LIB/no-pod-routes"
}

apply_flannel() { sed "s|@TAG@|$(newest_tag flannel)|" "$LAB_HOME/seed/flannel.yaml" | lab_kubectl apply -f -; }
