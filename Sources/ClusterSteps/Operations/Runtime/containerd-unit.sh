# Read-only: defines `read_containerd_unit`, which finds what systemd starts as containerd.
#
# `containerd_package` is empty unless dpkg or rpm has installed the binary. An upgrade keeps its route and the files for a rollback in
# `store_of_runtime`.
# Sets: containerd_config containerd_package containerd_program store_of_runtime
store_of_runtime="/var/lib/rollbook-host/runtime"
read_containerd_unit() {
    local started
    started=$(systemctl show --property=ExecStart --value containerd 2>/dev/null)
    containerd_program=$(printf '%s\n' "$started" | sed -n 's/^{ path=\([^ ]*\).*/\1/p')
    containerd_config=$(printf '%s\n' "$started" | sed -En 's/.* (--?config|-c)[ =]([^ ]+).*/\2/p')
    containerd_config=${containerd_config:-"/etc/containerd/config.toml"}
    containerd_package=
    if [ -n "$containerd_program" ]; then
        containerd_package=$(dpkg-query --search "$containerd_program" "$(readlink -f "$containerd_program")" 2>/dev/null | sed -n 's/^\([^ :]*\): .*/\1/p' | head -n 1)
        [ -n "$containerd_package" ] || containerd_package=$(rpm -qf --qf '%{NAME}\n' "$containerd_program" 2>/dev/null | grep -v ' ' | head -n 1)
    fi
}
