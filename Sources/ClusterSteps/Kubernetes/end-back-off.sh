# Defines `end_back_off COMMAND…`: gives the kubelet 5 s to make the command succeed, and otherwise restarts it.
#
# A pod that has been crashing is held back for up to 5 min, even if its manifest was away meanwhile. The kubelet keeps that in memory
# only, and its restart stops no container.
end_back_off() {
    tenths=0
    until "$@"; do
        tenths=$((tenths + 1)); [ "$tenths" -lt 50 ] || { systemctl try-restart kubelet; return 0; }
        sleep 0.1
    done
}
