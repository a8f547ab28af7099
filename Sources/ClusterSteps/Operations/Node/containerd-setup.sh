# Read-only: the fact `runtime.configured`, parsed by ContainerdSetup.
#
# This fact decides a node's cgroup driver. So the script waits on a busy host, and fails instead of omitting the driver.
. Basics/time-limit.sh
. Basics/shell-basics.sh
. Operations/Node/containerd-as-packaged.sh
echo '[configured]'
if is_as_packaged; then echo no; else echo yes; fi
echo '[containerd]'
if ! is_as_packaged && command -v containerd >/dev/null; then
    version=$(limited 10 containerd --version) && dump=$(limited 10 containerd config dump 2>/dev/null) ||
        fail "containerd does not show its configuration: containerd config dump"
    printf '%s\n' "$version"
    printf '%s\n' "$dump" | grep -E 'runtimes\.[^.]*\.options\]|SystemdCgroup|default_runtime_name' | sed 's/^/: /'
fi
echo '[end]'
