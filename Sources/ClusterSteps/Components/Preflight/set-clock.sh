# $1 seconds since 1970. Also sets the hardware clock, if there is one, or the next boot would bring the old time back.
date -u --set="@$1" >/dev/null || exit 1
hwclock --systohc 2>/dev/null || :
