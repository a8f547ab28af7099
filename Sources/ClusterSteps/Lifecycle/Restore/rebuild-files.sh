# Writes files of a backup, which come as lines `MODE BASE64 PATH`; the mode `link` is for a symbolic link, and
# `private` for a folder that only root may read.
#
# $1 says what to do with a file that the host already has: `keep` it, `replace` it, or `save` a copy of it first.
. Basics/earlier-attempt.sh
. Basics/file-writing.sh
await_earlier_attempt rebuild 90
umask 022
while read -r mode content file; do
    if [ -e "$file" ] || [ -L "$file" ]; then
        [ "$1" != keep ] || continue
        if [ "$1" = save ] && [ ! -e "$file.before-rollbook" ]; then copy_file "$file" "$file.before-rollbook" || exit 1; fi
    fi
    mkdir -p -- "${file%/*}" || exit 1
    if [ "$mode" = link ]; then
        ln -sfT -- "$(printf %s "$content" | base64 -d)" "$file"
    elif [ "$mode" = private ]; then
        mkdir -m 0700 -- "$file"
    elif [ "$content" = - ]; then
        install -m "$mode" /dev/null "$file"
    else
        printf %s "$content" | base64 -d | replace "$file" "$mode"
    fi || exit 1
done
