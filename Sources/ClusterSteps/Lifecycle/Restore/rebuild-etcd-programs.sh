# Makes sure that $1 is an etcd of the minor version $2. If the file is missing, a flat tar.gz with the binaries comes on standard input.
. Basics/file-writing.sh

folder=${1%/*}
if [ ! -e "$1" ]; then
    umask 022
    mkdir -p -- "$folder" && work=$(mktemp -d "$folder/.rollbook-etcd.XXXXXX") || fail "$folder cannot be written"
    trap 'rm -rf -- "$work"' EXIT
    tar --extract --gzip --file=- --directory="$work" --no-same-owner || fail "etcd cannot be unpacked in $folder"
    # etcd comes last, because the next attempt only looks for it.
    for name in etcdutl etcdctl etcd; do
        [ -f "$work/$name" ] && [ ! -e "$folder/$name" ] || continue
        chmod 0755 "$work/$name" && put_in_place "$work/$name" "$folder/$name" || exit 1
        ! command -v restorecon >/dev/null || restorecon "$folder/$name"
    done
fi
said=$(timeout 20 "$1" --version 2>&1 | head -n 1)
case $said in "etcd Version: $2".*) ;; *) fail "$1 is not etcd $2: it says '$said'" ;; esac
command -v etcdctl >/dev/null || fail "there is no etcdctl in PATH: put the one from $folder into /usr/local/bin"
