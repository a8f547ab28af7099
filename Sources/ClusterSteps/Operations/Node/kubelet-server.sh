# Read-only: the fact `kubelet.server`, parsed by KubeletServer. $1 kubeadm's folder.
# shellcheck disable=SC2154 # file-reading.sh sets `file_value`
. Basics/file-reading.sh
echo '[server]'
! find_value "$1/kubelet.conf" server || echo "$file_value"
echo '[end]'
