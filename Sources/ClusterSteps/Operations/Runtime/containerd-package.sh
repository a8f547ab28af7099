# Read-only: the fact `runtime.package`, parsed by ContainerdPackage.
. Access/Packages/package-queries.sh
. Access/Packages/update-lists.sh
. Operations/Runtime/containerd-unit.sh
. Access/Packages/private-lists.sh
echo '[manager]'; echo "$pm"
echo '[program]'; echo "$program"
echo '[package]'; echo "$package"
echo '[installed]'; [ -z "$package" ] || case $pm in apt-get) dpkg-query -W -f '${Version}\n' "$package" ;; *) installed "$package" ;; esac
echo '[unfinished]'; [ ! -e "$store_of_runtime/switching" ] || sed -n 1p "$store_of_runtime/route"
echo '[offered]'
# An interrupted switch has what it needs, and must not wait for a repository.
if [ -n "$package" ] && [ ! -e "$store_of_runtime/switching" ]; then
    case $pm in
    apt-get)
        update_lists "$@"
        apt-cache "$@" madison "$package" | awk -F ' *[|] *' '$3 ~ /Packages$/ { print $2 }'
        ;;
    dnf) dnf_versions "$package" "$@" --refresh || exit 1 ;;
    esac
fi
# Early patches of 1.6 and 1.7 do not have this command.
echo '[deprecations]'; timeout 5 ctr deprecations list 2>/dev/null | sed -n 's|^io\.containerd\.deprecation/\([^[:space:]]*\).*|\1|p'
echo '[end]'
