# Read-only: the discovery `found_versions`, for program-version.sh.
#
# A version holds for as long as its binary has the same inode and change time. A script or a link can start another binary without
# any change of its own, so it is asked each time.
. Access/Kubernetes/program-version.sh
. Basics/file-reading.sh
earlier=$found_versions
for name in kubelet kubeadm containerd; do
    find_program "$name" || continue
    stamp=
    if [ ! -L "$program_file" ] && is_elf "$program_file"; then stamp=$(stat -c '%d %i %z' -- "$program_file"); fi
    pick "$earlier" "stamp $name "
    if [ -n "$stamp" ] && [ "$stamp" = "$picked" ]; then found_versions=$earlier; else found_versions=; fi
    printf 'stamp %s %s\nversion %s ' "$name" "$stamp" "$name"
    program_version "$name" || exit 1
    echo
done
