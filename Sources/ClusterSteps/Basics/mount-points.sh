# Defines `is_mount_point PATH`: whether it is a folder on another file system than the one above it, and so cannot be renamed.
is_mount_point() { [ -d "$1" ] && [ "$(stat -c %d "$1")" != "$(stat -c %d "$1/..")" ]; }
