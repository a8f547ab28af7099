# Read-only: the fact `host.os`, parsed by OperatingSystem.
. Access/Kubernetes/kubelet-files.sh
. Access/Kubernetes/program-version.sh
. Basics/file-reading.sh
read_kubelet
echo '[release]'; print_file /etc/os-release || print_file /usr/lib/os-release
kernel=$(uname -rm)
echo '[kernel]'; echo "${kernel% *}"
echo '[machine]'; echo "${kernel##* }"
echo '[cgroup]'; stat -fc %T /sys/fs/cgroup 2>/dev/null
echo '[managers]'; for p in apt-get dnf zypper; do command -v "$p" >/dev/null && echo "$p"; done
echo '[systemd]'; [ -d /run/systemd/system ] && echo yes
echo '[versions]'; program_version kubelet; program_version kubeadm
echo '[kubelet]'; kubelet_setting failCgroupV1 'failCgroupV1: '
echo '[end]'
