# Writes the files that pack-files.sh printed; a truncated line is ignored.
. Basics/file-writing.sh
umask 022
while read -r mode content file; do
    [ "$content" = - ] || printf %s "$content" | base64 -d | replace "$file" "$mode" || exit 1
done
