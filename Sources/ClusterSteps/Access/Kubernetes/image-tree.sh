# Finds binaries in the file system `tree`, which is the content of `image` unless the including script has set `tree`.
# Reads: folders image
# Sets: tree
. Access/Kubernetes/runtime-client.sh
tree=

has_image() { pods_ctr --timeout 10s images list --quiet 2>/dev/null | grep -qxF -- "$(full_image_name "$image")"; }

# Sets `tree` if the binaries exist only in an image. The image is mounted read-only until the shell exits.
open_tree() {
    [ -z "$tree" ] || return 0
    tree=$(mktemp -d /run/rollbook-image.XXXXXX) || return 1
    trap 'unmount_image "$tree"; rmdir "$tree"' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    mount_image "$image" "$tree"
}

# Prints the first of these folders of the tree that has the file $1. A link out of its folder could lead to a file of the host.
folder_of() {
    local wanted folder
    wanted=$1
    shift
    for folder; do
        [ -f "$folder/$wanted" ] || continue
        case $(readlink -- "$folder/$wanted") in */*) continue ;; esac
        printf '%s' "$folder"
        return 0
    done
    return 1
}
program_folder() { folder_of "$1" ${folders:+"$folders"} "$tree/usr/local/bin" "$tree/usr/bin" "$tree/bin"; }
