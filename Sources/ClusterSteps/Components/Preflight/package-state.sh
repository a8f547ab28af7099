# Read-only: the fact `host.packages`, parsed by PackageState.
# shellcheck disable=SC2013 # lists are split into words on purpose
. Access/Packages/package-queries.sh

echo '[manager]'; echo "$pm"
apt=; rpm=
if [ "$pm" = apt-get ]; then apt=yes; elif command -v rpm >/dev/null; then rpm=yes; fi
echo '[dpkg]'
[ -n "$apt" ] && dpkg-query -W -f '${db:Status-Abbrev}|${binary:Package}\n' 2>/dev/null |
    grep -E -v '^(ii |hi |rc |un |pn )\|' ; :
echo '[interrupted]'
for f in /var/lib/dpkg/updates/*; do
    case ${f##*/} in *[!0-9]*) ;; *) echo "${f##*/}" ;; esac
done
echo '[kubernetes]'
if [ -n "$apt" ]; then
    dpkg-query -W -f '${db:Status-Abbrev}|${Package}\n' kubelet kubeadm kubectl 2>/dev/null
elif [ -n "$rpm" ]; then
    rpm -q --qf 'ri |%{NAME}\n' kubelet kubeadm kubectl 2>/dev/null | grep '^ri '
fi
echo '[database]'; if [ -n "$apt" ]; then dpkg-query -W; else [ -z "$rpm" ] || rpm -q rpm; fi >/dev/null 2>&1 || echo broken
echo '[twice]'
[ -z "$rpm" ] || rpm -qa --qf '%{NAME}.%{ARCH}\n' 2>/dev/null | grep -E -v '^(kernel|gpg-pubkey)' | sort | uniq -d
echo '[excluded]'
[ -z "$rpm" ] || { grep -hE '^(exclude|excludepkgs)[[:space:]]*=' /etc/dnf/dnf.conf /etc/yum.repos.d/*.repo
    grep -hE -v '^[[:space:]]*(#|$|!)' /etc/dnf/plugins/versionlock.list
    sed -n 's/^name[[:space:]]*=[[:space:]]*"\(.*\)"/\1/p' /etc/dnf/versionlock.toml
    sed -n 's/^solvable_name:[[:space:]]*//p' /etc/zypp/locks; } 2>/dev/null
echo '[locks]'
for f in /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock /var/cache/apt/archives/lock \
    /var/lib/rpm/.rpm.lock /usr/lib/sysimage/rpm/.rpm.lock /run/dnf/rpmtransaction.lock; do
    [ -e "$f" ] && inode=$(stat -Lc %i "$f" 2>/dev/null) || continue
    # On an overlay the kernel names another inode than stat does: there every holder of a lock is looked at.
    any=; [ "$(stat -fc %T "$f" 2>/dev/null)" != overlayfs ] || any=1
    for pid in $(awk -v i="$inode" -v any="$any" \
        '$2 != "->" && $5 > 0 { n = split($6, p, ":"); if ((any || p[n] == i) && !seen[$5]++) print $5 }' \
        /proc/locks 2>/dev/null); do
        for d in "/proc/$pid/fd"/*; do
            [ "$d" -ef "$f" ] && { echo "$pid $f $(cat "/proc/$pid/comm")"; break; }
        done
    done
done
for f in /run/dnf.pid /var/cache/dnf/metadata_lock.pid /var/lib/dnf/rpmdb_lock.pid /run/yum.pid /run/zypp.pid; do
    [ -f "$f" ] && pid=$(cat "$f" 2>/dev/null) && [ -n "$pid" ] && [ -r "/proc/$pid/comm" ] && echo "$pid $f $(cat "/proc/$pid/comm")"
done
echo '[end]'
