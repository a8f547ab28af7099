# Read-only: the fact `host.patches`, parsed by PendingPatches. The lists are read into a folder that is removed again.
. Operations/Node/patch-list.sh
. Access/Packages/private-lists.sh
set_up_packages
export LC_ALL=C
make_private_lists
# shellcheck disable=SC2086 # a list of options
set -- $list_options
echo '[packages]'
patches "$@"
echo '[security]'
if [ "$package_manager" = apt-get ]; then
    if apt-cache "$@" policy | grep -qi '[-/]security'; then echo yes; else echo no; fi
else
    if dnf "$@" -q updateinfo list --all --security 2>/dev/null | grep -q .; then echo yes; else echo no; fi
fi
echo '[actors]'
! grep -qsx kured /proc/[0-9]*/comm || echo kured
! apt-config dump 2>/dev/null | grep -Eqi '^Unattended-Upgrade::Automatic-Reboot "(true|1|yes)"' ||
    echo unattended-upgrades
! grep -Eqs '^reboot *= *when' /etc/dnf/automatic.conf || echo dnf-automatic
echo '[end]'
