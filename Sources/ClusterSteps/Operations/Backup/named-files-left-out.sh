# Defines `find_left_out KUBERNETES`: what is left out of folders that are taken, as patterns for `find -path` and `tar --exclude` alike.
#
# It is etcd's live data wherever it lies, kubeadm's copies of it, and logs.
# Sets: left_out
find_left_out() { left_out="*$1/tmp */member/snap */member/wal *.wal *.log *.log.[0-9]*"; }
