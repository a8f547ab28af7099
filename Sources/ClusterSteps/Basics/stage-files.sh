# Keeps the files of standard input (`MODE BASE64 PATH`) beside copies of what they will replace. Changes are kept for 90 days.
. Basics/staged-files.sh
umask 077
mkdir -p "$staged" || exit 1
find "${staged%/*}" -mindepth 1 -maxdepth 1 -mtime +90 -exec rm -rf -- {} +
while read -r mode content path; do
    # A resumed step sends its files again, but a file that is already staged may be in use.
    [ ! -e "$staged/new$path" ] || continue
    if [ -s "$path" ]; then replace "$staged/old$path" <"$path" || exit 1; fi
    if [ -e "$path" ] && [ ! -s "$path" ]; then echo empty | replace "$staged/empty$path" || exit 1; fi
    printf %s "$content" | base64 -d | replace "$staged/new$path" "$mode" || exit 1
done
