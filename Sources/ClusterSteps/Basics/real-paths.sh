# Read-only: the fact `host.real-paths`, parsed by RealPaths.
echo '[paths]'
for path; do
    real=$(readlink -m -- "$path") || exit 1
    printf '%s\t%s\n' "$path" "$real"
done
echo '[end]'
