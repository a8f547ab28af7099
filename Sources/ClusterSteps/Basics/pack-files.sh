# Prints `MODE BASE64 PATH` for each of the given files that exists, and for the files in the given folders.
for path; do [ ! -e "$path" ] || find -L "$path" -type f; done | while IFS= read -r file; do
    content=$(base64 -w 0 <"$file") || exit 1
    printf '%s %s %s\n' "$(stat -Lc %a -- "$file")" "${content:--}" "$file"
done
