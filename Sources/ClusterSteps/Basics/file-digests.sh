# Read-only: the fact `files.digests`, parsed by FileDigests. The arguments are the files.
echo '[digests]'
for file; do
    [ -e "$file" ] || continue
    digest=folder
    [ -d "$file" ] || digest=$(sha256sum <"$file") || exit 1
    printf '%s %s\n' "${digest%% *}" "$file"
done
echo '[end]'
