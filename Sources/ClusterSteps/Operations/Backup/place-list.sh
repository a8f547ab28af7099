# Read-only: looks into the folder $2 of the place $1. $3 is `folders`, `files`, or `contents` of every */$4.
#
# Only a folder that does not exist is answered with nothing. One that cannot be entered or read is an error.
wanted=$1/$2
nearest=$wanted
while [ -n "$nearest" ] && [ ! -e "$nearest" ] && [ ! -L "$nearest" ]; do
    nearest=${nearest%/*}
done
cd -- "$nearest/" || exit 1
[ "$nearest" = "$wanted" ] || exit 0
if [ ! -r . ]; then
    echo "$wanted cannot be read" >&2
    exit 1
fi
case $3 in
folders)
    for folder in */; do
        [ ! -d "$folder" ] || printf '%s\n' "${folder%/}"
    done
    ;;
files)
    # A folder of another user must not block sending backups. A placeholder file is listed for it, so that it is never touched.
    find . ! -type d -print -o ! -exec test -r {} -a -x {} \; -prune -exec printf '%s/(unreadable)\n' {} \;
    ;;
contents)
    for file in */"$4"; do
        [ ! -f "$file" ] || cat -- "$file" || exit 1
    done
    ;;
esac
