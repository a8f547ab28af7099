# Gives a new master what the old one's settings need. $1 is the file for the kernel's values; the others are
# `sysctl:NAME=VALUE`, `folder:PATH`, `file:PATH` or `runc:PATH`. A folder or file that exists stays as it is.
. Basics/file-writing.sh

sysctl_file=$1
shift
umask 022
values=
for need; do
    what=${need#*:}
    case $need in
    folder:*) mkdir -p -- "$what" || fail "$what cannot be made" ;;
    file:*) [ -e "$what" ] || install -D -m 0600 /dev/null "$what" || fail "$what cannot be made" ;;
    runc:*) [ -e "$what" ] || { mkdir -p -- "${what%/*}" && ln -s -- "$(command -v runc)" "$what"; } || fail "$what cannot be made" ;;
    sysctl:*)
        values="$values$what
"
        [ "$(sysctl -n "${what%=*}")" = "${what#*=}" ] || sysctl -q -w "$what" || fail "$what cannot be set"
        ;;
    esac
done
[ -z "$values" ] || printf %s "$values" | replace "$sysctl_file" 644
