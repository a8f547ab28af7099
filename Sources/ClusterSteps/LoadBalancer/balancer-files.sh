# Read-only: all configuration files of the program $1, starting at the other arguments.
# shellcheck disable=SC2013,SC2046 # patterns are expanded, and lists are split into words, on purpose
follow() (
    [ -f "$1" ] && [ "$2" -lt 6 ] || exit 0
    readlink -f -- "$1"
    [ "$program" = nginx ] && cd "${main%/*}" || cd "${1%/*}" || exit
    for file in $(sed -n 's/^[[:space:]]*include[rmwba]*[[:space:]]\([^;#]*\).*/\1/p' "$1" | tr -d '"'); do
        follow "$(readlink -f -- "$file")" $(($2 + 1))
    done
)
program=$1 main=$2
shift
set -- $(for place; do for file in "$place" "$place"/*.cfg; do follow "$file" 0; done; done | sort -u)
. General/pack-files.sh
