# The arguments are the command line of an `OperatorScript`.
. Basics/login-environment.sh
restore_login_environment
exec "$@"
