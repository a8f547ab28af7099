# $1 the timeout in seconds, then what `env` gets: variables, and the hook's shell with its text.
# After a power loss, the operation record must still show that the command started.
. Basics/login-environment.sh
record=${ROLLBOOK_OPERATION:?}
sync "$record/run/boot" "$record/run" "$record" "$record/.." "$record/../.." "$record/../../.." || exit 1
seconds=$1
shift
restore_login_environment
exec timeout -k 10 "$seconds" env "$@"
