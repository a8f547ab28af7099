# Read-only: the fact `host.os`, parsed by OperatingSystem.
. Access/Kubernetes/kubelet-files.sh
echo '[release]'; cat /etc/os-release 2>/dev/null || cat /usr/lib/os-release 2>/dev/null
echo '[kernel]'; uname -r
echo '[machine]'; uname -m
echo '[cgroup]'; stat -fc %T /sys/fs/cgroup 2>/dev/null
echo '[managers]'; for p in apt-get dnf zypper; do command -v "$p" >/dev/null && echo "$p"; done
echo '[systemd]'; [ -d /run/systemd/system ] && echo yes
echo '[versions]'; kubelet --version 2>/dev/null; kubeadm version -o short 2>/dev/null
echo '[kubelet]'; kubelet_setting failCgroupV1 | sed 's/^/failCgroupV1: /'
echo '[end]'
