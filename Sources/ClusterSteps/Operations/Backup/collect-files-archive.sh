# The options beyond POSIX are used where this tar has them.
# shellcheck disable=SC2086 # lists are split into words on purpose
kube=$1; shift
. Operations/Backup/named-files-left-out.sh

set -- "$@" --; n=$#
while [ "$n" -gt 1 ]; do p=$1; shift; set -- "$@" "./${p#/}"; n=$((n - 1)); done; shift
opts=--numeric-owner; help=$(tar --help 2>/dev/null)
for o in --acls --xattrs --selinux; do case $help in *" $o"*) opts="$opts $o" ;; esac; done
set -f; for g in $left; do opts="$opts --exclude=$g"; done
cd / && tar $opts -cf - "$@"
