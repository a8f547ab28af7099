# Read-only: the fact `controlplane.objections`, parsed by ProgramObjections. $1 image, $2 its binary, then flags.
#
# The image is mounted read-only until the shell exits. The binary sees only that tree, and has no network.
. Access/Kubernetes/image-tree.sh

image=$1; program=$2; shift 2
ask() { timeout 10 unshare --net chroot "$tree" "${folder#"$tree"}/$program" --version "$@" 2>&1; }

echo '[asked]'
if has_image && open_tree 2>/dev/null && folder=$(program_folder "$program") && ask >/dev/null; then echo yes; else set --; fi
echo '[objections]'
# The binary stops at the first flag that it refuses, so after a failure each flag is tried alone.
if [ "$#" != 0 ] && ! ask "$@" >/dev/null; then
    number=0
    for flag; do
        said=$(ask "$flag") || [ "$?" = 124 ] ||
            echo "$number $(printf '%s\n' "$said" | grep -E '^(Error: |flag provided |invalid |[EF][0-9]{4} )' | head -n 1 | cut -c1-300)"
        number=$((number + 1))
    done
fi
echo '[end]'
