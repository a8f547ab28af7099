# $1 the login name, then what `ShellProbe.runner` gets.
user=$1; shift
[ "$(id -u)" = 0 ] && [ "$user" != root ] || exec /bin/sh -c "$@"
home=$(getent passwd "$user" | cut -d: -f6)
exec env HOME="${home:-/}" USER="$user" LOGNAME="$user" runuser -u "$user" -- /bin/sh -c "$@"
