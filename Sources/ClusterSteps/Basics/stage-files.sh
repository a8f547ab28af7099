# Stages the files of standard input: `MODE BASE64 PATH`.
. Basics/staged-files.sh
(umask 077; mkdir -p "$staged") || exit 1
while read -r mode content path; do
    # A resumed step sends its files again, but a file that is already staged may be in use.
    [ ! -e "$staged/new$path" ] || continue
    # Unless an earlier attempt has replaced the file, it is saved as it is now.
    is_as_written "$path" || rm -f -- "$staged/written$path"
    printf %s "$content" | base64 -d | stage "$path" "$mode" || exit 1
done
