# Read-only: the fact `host.kernel-modules`, parsed by KernelModules.
# shellcheck disable=SC2010 # these file names have no special characters
release=$(uname -r)
echo '[release]'; echo "$release"
echo '[loaded]'; [ -r /proc/modules ] && cut -d' ' -f1 /proc/modules
echo '[features]'
grep -qw overlay /proc/filesystems && echo overlay
[ -d /proc/sys/net/bridge ] && echo br_netfilter
echo '[builtin]'; sed -n 's#.*/\([^/]*\)\.ko.*#\1#p' "/lib/modules/$release/modules.builtin" 2>/dev/null
echo '[loadable]'
for m in overlay br_netfilter; do modinfo -n "$m" >/dev/null 2>&1 && echo "$m"; done
echo '[boot]'
for f in $(ls /etc/modules-load.d /run/modules-load.d /usr/local/lib/modules-load.d /usr/lib/modules-load.d 2>/dev/null |
    grep '\.conf$' | sort -u); do
    for d in /etc /run /usr/local/lib /usr/lib; do
        [ -e "$d/modules-load.d/$f" ] && { grep -v '^[[:space:]]*[#;]' "$d/modules-load.d/$f"; break; }
    done
done
[ -r /etc/modules ] && grep -v "^[[:space:]]*#" /etc/modules
echo '[depends]'
# modules.dep has a module's file, a colon, and the files of all that it needs, also indirectly.
grep -sE '^[^ ]*/(overlay|br_netfilter)\.ko[^ ]*:' "/lib/modules/$release/modules.dep" | sed -E 's#[^ ]*/([^ /]*)\.ko[^ ]*#\1#g'
echo '[rules]'
for f in $(ls /etc/modprobe.d /run/modprobe.d /usr/local/lib/modprobe.d /usr/lib/modprobe.d /lib/modprobe.d 2>/dev/null |
    grep '\.conf$' | sort -u); do
    for d in /etc /run /usr/local/lib /usr/lib /lib; do
        [ -e "$d/modprobe.d/$f" ] || continue
        awk '$1 == "install" || $1 == "blacklist" || $1 == "alias" { print FILENAME, $0 }' "$d/modprobe.d/$f"
        break
    done
done
echo '[command-line]'; grep -o '[^ ]*blacklist=[^ ]*' /proc/cmdline
echo '[disabled]'; cat /proc/sys/kernel/modules_disabled 2>/dev/null
echo '[loader]'; systemctl is-enabled systemd-modules-load.service 2>/dev/null
echo '[end]'
