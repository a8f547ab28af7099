# Read-only: the fact `host.kernel-modules`, parsed by KernelModules.
. Basics/drop-ins.sh
. Basics/file-reading.sh
release=$(uname -r)
echo '[release]'; echo "$release"
echo '[loaded]'; [ -r /proc/modules ] && cut -d' ' -f1 /proc/modules
echo '[features]'
has_word /proc/filesystems overlay && echo overlay
[ -d /proc/sys/net/bridge ] && echo br_netfilter
modules=/lib/modules/$release
echo '[builtin]'; [ ! -e "$modules/modules.builtin" ] || sed -n 's#.*/\([^/]*\)\.ko.*#\1#p' "$modules/modules.builtin"
echo '[loadable]'
! command -v modinfo >/dev/null || for m in overlay br_netfilter; do modinfo -n "$m" >/dev/null 2>&1 && echo "$m"; done
echo '[boot]'
find_drop_ins /etc/modules-load.d /run/modules-load.d /usr/local/lib/modules-load.d /usr/lib/modules-load.d
with_lines "$drop_ins" grep -hsv '^[[:space:]]*[#;]' /etc/modules
echo '[depends]'
# modules.dep has a module's file, a colon, and the files of all that it needs, also indirectly.
[ ! -e "$modules/modules.dep" ] ||
    sed -En '\#^[^ ]*/(overlay|br_netfilter)\.ko[^ ]*:#s#[^ ]*/([^ /]*)\.ko[^ ]*#\1#gp' "$modules/modules.dep"
echo '[rules]'
find_drop_ins /etc/modprobe.d /run/modprobe.d /usr/local/lib/modprobe.d /usr/lib/modprobe.d /lib/modprobe.d
with_lines "$drop_ins" awk '$1 == "install" || $1 == "blacklist" || $1 == "alias" { print FILENAME, $0 }' /dev/null
echo '[command-line]'; grep -o '[^ ]*blacklist=[^ ]*' /proc/cmdline
echo '[disabled]'; print_file /proc/sys/kernel/modules_disabled
echo '[loader]'; systemctl is-enabled systemd-modules-load.service 2>/dev/null
echo '[end]'
