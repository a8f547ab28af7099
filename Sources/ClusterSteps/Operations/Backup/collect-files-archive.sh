# Prints a tar archive. $1 the folder of kubernetes, then the paths. The options beyond POSIX are used where this tar has them.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Operations/Backup/named-files-left-out.sh
find_left_out "$1"
shift

for path; do
    shift
    set -- "$@" "./${path#/}"
done
options=--numeric-owner
help=$(tar --help 2>/dev/null)
for option in --acls --xattrs --selinux; do
    case $help in *" $option"*) options="$options $option" ;; esac
done
set -f
for pattern in $left_out; do options="$options --exclude=$pattern"; done
cd / && tar $options -cf - "$@"
