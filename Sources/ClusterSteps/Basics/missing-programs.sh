# Read-only: the fact `host.missing-programs`, parsed by MissingPrograms.
echo '[missing]'
for program; do
    command -v "$program" >/dev/null 2>&1 || echo "$program"
done
echo '[end]'
