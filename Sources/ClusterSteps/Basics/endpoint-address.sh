# Read-only: the addresses of $1.
[ -z "$1" ] || getent ahosts "$1"
