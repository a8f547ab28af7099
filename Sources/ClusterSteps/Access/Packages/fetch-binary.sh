# Puts the binary $2 of the version $1 among the verified downloads, unless it is there.
#
# It comes from the binaries that were replaced earlier; else from the URL $4, or from standard input if $4 is empty. $3 is its SHA-256.
. Access/Packages/package-queries.sh
. Access/Packages/plain-binaries.sh
. Access/Packages/binary-store.sh
. Access/Packages/download.sh
. Basics/file-writing.sh
find_package_manager
find_plain_kubelet

version=$1; name=$2; sum=$3; url=$4
file=$fetched/$version/$name
[ ! -f "$file" ] || exit 0
umask 077
mkdir -p -- "${file%/*}" || fail "${file%/*} cannot be made"
[ ! -f "$replaced/$version/$name" ] || exec ln -- "$replaced/$version/$name" "$file"

# The kubelet begins to evict pods when less than 15 % of a disk is free. A binary has up to 128 MiB.
df -Pk "$fetched" | awk 'NR == 2 { exit ($4 - 131072) * 100 < $2 * 15 }' ||
    fail "less than 15 % would be free in $fetched after the download of $name"
# An attempt that has lost its connection may still write its own draft.
rm -f -- "${file%/*}/.$name".*
draft=$(mktemp "${file%/*}/.$name.XXXXXX") || exit 1
trap 'rm -f -- "$draft"' EXIT
if [ -n "$url" ]; then
    said=$(download -fsSL --connect-timeout 20 --max-time 1100 -o "$draft" -- "$url" 2>&1) || fail "$url: $(echo "$said" | head -n 1)"
else
    cat >"$draft" || fail "$draft cannot be written"
fi
[ "$(sha256sum <"$draft" | cut -d' ' -f1)" = "$sum" ] || fail "$name $version does not have the SHA-256 in its $name.sha256"
chmod 755 "$draft" || exit 1
# Nothing can be started from a file system with `noexec`; the installation checks the version again.
if [ -x "$draft" ]; then
    found=$(version_of_binary "$name" "$draft")
    [ "$found" = "$version" ] || fail "the file for $name $version is ${found:+version }${found:-not a $name that runs on this host}"
fi
put_in_place "$draft" "$file"
