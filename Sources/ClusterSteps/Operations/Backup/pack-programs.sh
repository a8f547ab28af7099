# Prints a flat tar.gz of the binaries of the kit $1 in the version $2, with the C library and its loader if they need them.
#
# $3 is an image to take them from, in place of what the host runs.
. Basics/shell-basics.sh
. Operations/Backup/program-places.sh
find_etcd_installation "$1"
shift
kit=$1
if [ -n "$3" ]; then
    image=$3
    version=$2
    has_image || fail "the image $image is not here"
else
    locate "$kit" || fail "$kit does not run here, and its image is not here"
    [ "$version" = "$2" ] || fail "$kit is $version now, not $2"
fi

open_tree || exit 1

library_folder() { folder_of "$1" "$tree"/usr/lib/*-linux-gnu* "$tree"/lib/*-linux-gnu* "$tree/usr/lib64" "$tree/lib64" "$tree/lib"; }

programs=$kit
[ "$kit" != etcd ] || programs='etcd etcdctl etcdutl'
loader=
set --
for name in $programs; do
    if ! found=$(program_folder "$name"); then
        if [ "$name" != etcdutl ] || needs_etcdutl; then fail "there is no $name in ${image:-$folders}"; fi
        continue
    fi
    set -- "$@" -C "$found" "$name"
    [ -n "$loader" ] || loader=$(head -c 8192 "$found/$name" | grep -aEo '/ld-(linux|musl)[a-z0-9_-]*\.so\.[0-9]+' | head -n 1)
done

if [ -n "$loader" ]; then
    for name in "${loader#/}" libc.so.6 libdl.so.2 libm.so.6 libpthread.so.0 libresolv.so.2 librt.so.1; do
        if found=$(library_folder "$name"); then set -- "$@" -C "$found" "$name"; fi
    done
fi
nice tar --create --dereference --hard-dereference --use-compress-program='gzip -1' --file=- "$@"
