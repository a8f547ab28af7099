# Read-only: the fact `kubernetes.release-texts`, parsed by ReleaseTexts. The arguments are URLs of small files.
. Access/Packages/download.sh
echo '[answers]'
for url; do
    if ! command -v curl >/dev/null; then
        echo "$url unknown"
    elif said=$(download -fsSL --connect-timeout 5 --max-time 10 --max-filesize 4096 -- "$url" 2>&1); then
        printf '%s text %s\n' "$url" "$(printf '%s\n' "$said" | head -n 1 | cut -c1-200)"
    else
        printf '%s problem %s\n' "$url" "$(printf '%s\n' "$said" | head -n 1 | cut -c1-200)"
        break
    fi
done
echo '[end]'
