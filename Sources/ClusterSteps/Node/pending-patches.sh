# Read-only: the fact `host.patches`, parsed by PendingPatches. The lists are read into a folder that is removed again.
. Node/patch-list.sh
work=$(mktemp -d -p /var/tmp) && chmod 755 "$work" || exit 1
trap 'rm -rf "$work"' EXIT
echo '[packages]'
if [ "$pm" = apt-get ]; then
    cp -a /var/lib/apt/lists/. "$work"
    mkdir -p "$work/partial"
    patches -o "Dir::State::lists=$work" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=
else patches "--setopt=cachedir=$work"; fi
echo '[actors]'
! grep -qsx kured /proc/[0-9]*/comm || echo kured
! apt-config dump 2>/dev/null | grep -Eqi '^Unattended-Upgrade::Automatic-Reboot "(true|1|yes)"' ||
    echo unattended-upgrades
! grep -Eqs '^reboot *= *when' /etc/dnf/automatic.conf || echo dnf-automatic
echo '[end]'
