# Defines `open_replaced_file CHANGE PATH DIGEST` for the one file of a `file.put` or `file.edit-line`; DIGEST is that of its new content.
# Reads: staged
# Sets: change path
. Basics/staged-files.sh
open_replaced_file() {
    local previous
    open_change "$1"
    change=${staged##*/}
    path=$2
    # The path becomes a part of the copy's path, which must stay within the change's folder.
    case $path in */../*) path=$(readlink -m -- "${path%/*}/")/${path##*/} ;; esac

    # In format 1, the old file was previous/RUN/STEP.
    previous=/var/lib/rollbook-host/previous
    expire_changes "$previous"
    previous=$previous/${change%%.*}/${change#*.}
    if [ -e "$previous" ] || [ -e "$previous.absent" ]; then
        record_old "$path" "$previous" "$3" && rm -f -- "$previous" "$previous.absent" || fail "$previous cannot be moved to $staged"
    fi
}
