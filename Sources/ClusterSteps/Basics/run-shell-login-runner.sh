# $1 the login name, then the command line of an `OperatorScript`.
. Basics/login-environment.sh
restore_login_environment
user=$1; shift
[ "$(id -u)" = 0 ] && [ "$user" != root ] || exec "$@"
home=$(getent passwd "$user" | cut -d: -f6)
exec env HOME="${home:-/}" USER="$user" LOGNAME="$user" runuser -u "$user" -- "$@"
