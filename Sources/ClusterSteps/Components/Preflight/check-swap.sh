# `$@` are the units to switch off.
#
# Lines of fstab are found by their third field, tabs or spaces, and kept as comments. As long as fstab has swap, systemd leaves
# swap partitions that it finds by their GPT type alone; their units exist only once it has read fstab again.
. Basics/file-writing.sh
off() {
    local file
    systemctl stop "$1" 2>/dev/null
    file=/etc/systemd/system/$1
    [ -e "$file" ] || { systemctl mask "$1"; return; }
    systemctl disable "$1" || return 1
    systemctl show -p WantedBy -p RequiredBy "$1" 2>/dev/null | grep -q '=.' || return 0
    mv "$file" "$file.rollbook-before" && systemctl mask "$1"
}
tail -n +2 /proc/swaps | awk '{ print $1 }' | while read -r device; do swapoff "$(printf %b "$device")" || exit 1; done || exit 1
keep() { [ -e "$1.rollbook-before" ] || cp -a "$1" "$1.rollbook-before"; }
swap='$1 !~ /^#/ && $3 == "swap" && $4 !~ /(^|,)noauto(,|$)/'
if awk "$swap { found = 1 } END { exit !found }" /etc/fstab; then
    keep /etc/fstab || exit 1
    without_swap=$(awk "$swap"' { print "# rollbook: " $0; next } { print }' /etc/fstab) || exit 1
    printf '%s\n' "$without_swap" | replace /etc/fstab || exit 1
fi
if grep -q '^ResourceDisk.EnableSwap=y' /etc/waagent.conf 2>/dev/null; then
    keep /etc/waagent.conf || exit 1
    sed -i 's/^ResourceDisk.EnableSwap=y.*/ResourceDisk.EnableSwap=n/' /etc/waagent.conf || exit 1
fi
for unit; do off "$unit" || exit 1; done
systemctl daemon-reload 2>/dev/null
systemctl list-unit-files --type=swap --no-legend --plain 2>/dev/null | while read -r unit state rest; do
    [ "$state" = generated ] || continue
    case $(systemctl show -p SourcePath "$unit" 2>/dev/null) in *fstab) ;; *) off "$unit" || exit 1 ;; esac
done || exit 1
exit 0
