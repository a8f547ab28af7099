# Stages the files of standard input: `MODE BASE64 PATH`. $1 is the change; with `replace` as $2, also those that are staged already.
. Basics/staged-files.sh
open_change "$1"
shift
(umask 077; mkdir -p "$staged") || exit 1
while read -r mode content path; do
    if [ -e "$staged/new$path" ]; then
        # A resumed step sends its files again, but a file that is already staged may be in use.
        [ "${1-}" = replace ] || continue
    else
        # Unless an earlier attempt has replaced the file, it is saved as it is now.
        is_as_written "$path" || rm -f -- "$staged/written$path"
    fi
    printf %s "$content" | base64 -d | stage "$path" "$mode" || exit 1
done
