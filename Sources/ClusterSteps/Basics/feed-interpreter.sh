# Gives a text to an interpreter as a file, without writing one. $1 the interpreter with its options, $2 the text, then its arguments.
# shellcheck disable=SC2086 # the options are split into words on purpose
interpreter=$1
text=$2
shift 2
set -f
exec $interpreter /dev/fd/8 "$@" 8<<END
$text
END
