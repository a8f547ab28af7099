# What is left out of folders that are taken, as patterns for `find -path` and `tar --exclude` alike.
#
# It is etcd's live data wherever it lies, kubeadm's copies of it, and logs. Needs `$kube`.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
# shellcheck disable=SC2154 # uses variables of the script that includes it
left="*$kube/tmp */member/snap */member/wal *.wal *.log *.log.[0-9]*"
