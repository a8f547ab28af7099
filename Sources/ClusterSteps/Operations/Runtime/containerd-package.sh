# Read-only: the fact `runtime.package`, parsed by ContainerdPackage.
. Access/Packages/package-queries.sh
. Access/Packages/update-lists.sh
. Operations/Runtime/containerd-unit.sh
. Access/Packages/private-lists.sh
find_package_manager
read_containerd_unit
make_private_lists
# shellcheck disable=SC2086 # a list of options
set -- $list_options
echo '[manager]'; echo "$package_manager"
echo '[program]'; echo "$containerd_program"
echo '[package]'; echo "$containerd_package"
echo '[installed]'; [ -z "$containerd_package" ] || case $package_manager in apt-get) dpkg-query -W -f '${Version}\n' "$containerd_package" ;; *) installed_version "$containerd_package" ;; esac
echo '[unfinished]'; [ ! -e "$store_of_runtime/switching" ] || sed -n 1p "$store_of_runtime/route"
echo '[offered]'
# An interrupted switch has what it needs, and must not wait for a repository.
if [ -n "$containerd_package" ] && [ ! -e "$store_of_runtime/switching" ]; then
    case $package_manager in
    apt-get)
        update_lists "$@"
        apt-cache "$@" madison "$containerd_package" | awk -F ' *[|] *' '$3 ~ /Packages$/ { print $2 }'
        ;;
    dnf) dnf_versions "$containerd_package" "$@" --refresh || exit 1 ;;
    esac
fi
# Early patches of 1.6 and 1.7 do not have this command.
echo '[deprecations]'; timeout 5 ctr deprecations list 2>/dev/null | sed -n 's|^io\.containerd\.deprecation/\([^[:space:]]*\).*|\1|p'
echo '[end]'
