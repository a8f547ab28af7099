# The one file of a `file.put` or `file.edit-line`. $1 the change, which is taken off the arguments, then the path and the new digest.
. Basics/staged-files.sh
change=${staged##*/}
path=$1
# The path becomes a part of the copy's path, which must stay within the change's folder.
case $path in */../*) path=$(readlink -m -- "${path%/*}/")/${path##*/} ;; esac

# Converts format 1, in which the old file was previous/RUN/STEP.
previous=/var/lib/rollbook-host/previous
expire "$previous"
previous=$previous/${change%%.*}/${change#*.}
if [ -e "$previous" ] || [ -e "$previous.absent" ]; then
    record_old "$path" "$previous" "$2" && rm -f -- "$previous" "$previous.absent" || fail "$previous cannot be moved to $staged"
fi
