# Read-only: the fact `host.packages`, parsed by PackageState.
. Access/Packages/package-queries.sh
find_package_manager

echo '[manager]'; echo "$package_manager"
apt=; rpm=
if [ "$package_manager" = apt-get ]; then apt=yes; elif command -v rpm >/dev/null; then rpm=yes; fi
# LINE…
print_unfinished() {
    local line
    for line; do
        case $line in 'ii |'* | 'hi |'* | 'rc |'* | 'un |'* | 'pn |'*) ;; *) printf '%s\n' "$line" ;; esac
    done
}
is_readable=yes
echo '[dpkg]'
if [ -n "$apt" ]; then
    all_packages=$(dpkg-query -W -f '${db:Status-Abbrev}|${binary:Package}\n' 2>/dev/null) || is_readable=
    with_lines "$all_packages" print_unfinished
fi
echo '[interrupted]'
for file in /var/lib/dpkg/updates/*; do
    case ${file##*/} in *[!0-9]*) ;; *) echo "${file##*/}" ;; esac
done
echo '[kubernetes]'
if [ -n "$apt" ]; then
    dpkg-query -W -f '${db:Status-Abbrev}|${Package}\n' kubelet kubeadm kubectl 2>/dev/null
elif [ -n "$rpm" ]; then
    rpm -q --qf 'ri |%{NAME}\n' kubelet kubeadm kubectl 2>/dev/null | grep '^ri '
fi
[ -z "$rpm" ] || rpm -q rpm >/dev/null 2>&1 || is_readable=
echo '[database]'; [ -n "$is_readable" ] || echo broken
echo '[twice]'
[ -z "$rpm" ] || rpm -qa --qf '%{NAME}.%{ARCH}\n' 2>/dev/null | grep -E -v '^(kernel|gpg-pubkey)' | sort | uniq -d
echo '[excluded]'
[ -z "$rpm" ] || { grep -hE '^(exclude|excludepkgs)[[:space:]]*=' /etc/dnf/dnf.conf /etc/yum.repos.d/*.repo
    grep -hE -v '^[[:space:]]*(#|$|!)' /etc/dnf/plugins/versionlock.list
    sed -n 's/^name[[:space:]]*=[[:space:]]*"\(.*\)"/\1/p' /etc/dnf/versionlock.toml
    sed -n 's/^solvable_name:[[:space:]]*//p' /etc/zypp/locks; } 2>/dev/null
echo '[locks]'
set --
for file in /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock /var/cache/apt/archives/lock \
    /var/lib/rpm/.rpm.lock /usr/lib/sysimage/rpm/.rpm.lock /run/dnf/rpmtransaction.lock; do
    [ ! -e "$file" ] || set -- "$@" "$file"
done
# Each as `PID:INODE`.
holders=$(awk '$2 != "->" && $5 > 0 { n = split($6, p, ":"); print $5 ":" p[n] }' /proc/locks 2>/dev/null)
inodes=${holders:+$(stat -Lc '%n %i' "$@" 2>/dev/null)}
file_systems=${holders:+$(stat -fc '%n %T' "$@" 2>/dev/null)}
for file; do
    pick "$inodes" "$file "; inode=$picked
    pick "$file_systems" "$file "; file_system=$picked
    searched=
    for holder in $holders; do
        # On an overlay the kernel names another inode than stat does: there every holder of a lock is looked at.
        [ "${holder#*:}" = "$inode" ] || [ "$file_system" = overlayfs ] || continue
        pid=${holder%:*}
        case "$searched " in *" $pid "*) continue ;; esac
        searched="$searched $pid"
        for descriptor in "/proc/$pid/fd"/*; do
            [ "$descriptor" -ef "$file" ] && { echo "$pid $file $(cat "/proc/$pid/comm")"; break; }
        done
    done
done
for file in /run/dnf.pid /var/cache/dnf/metadata_lock.pid /var/lib/dnf/rpmdb_lock.pid /run/yum.pid /run/zypp.pid; do
    [ -f "$file" ] && pid=$(cat "$file" 2>/dev/null) && [ -n "$pid" ] && [ -r "/proc/$pid/comm" ] && echo "$pid $file $(cat "/proc/$pid/comm")"
done
echo '[end]'
