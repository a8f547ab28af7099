# Read-only: what systemd starts as containerd. Defines `program`, `config`, `package` (empty unless dpkg or rpm has installed the
# binary), and `store_of_runtime`, where an upgrade keeps its route and the files for a rollback.
# shellcheck disable=SC2034 # the including script uses them
store_of_runtime="/var/lib/rollbook-host/runtime"
started=$(systemctl show --property=ExecStart --value containerd 2>/dev/null)
program=$(printf '%s\n' "$started" | sed -n 's/^{ path=\([^ ]*\).*/\1/p')
config=$(printf '%s\n' "$started" | sed -En 's/.* (--?config|-c)[ =]([^ ]+).*/\2/p')
config=${config:-"/etc/containerd/config.toml"}
package=
if [ -n "$program" ]; then
    package=$(dpkg-query --search "$program" "$(readlink -f "$program")" 2>/dev/null | sed -n 's/^\([^ :]*\): .*/\1/p' | head -n 1)
    [ -n "$package" ] || package=$(rpm -qf --qf '%{NAME}\n' "$program" 2>/dev/null | grep -v ' ' | head -n 1)
fi
