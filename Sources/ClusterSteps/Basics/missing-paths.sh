# Read-only: the fact `host.missing-paths`, parsed by MissingPaths.
echo '[missing]'
for path; do
    [ -e "$path" ] || printf '%s\n' "$path"
done
echo '[end]'
