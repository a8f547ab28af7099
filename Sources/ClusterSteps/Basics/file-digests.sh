# Read-only: the fact `files.digests`, parsed by FileDigests. The arguments are the files.
. Basics/lines.sh
echo '[digests]'
for file; do
    shift
    if [ -d "$file" ]; then printf 'folder %s\n' "$file"; elif [ -e "$file" ]; then set -- "$@" "$file"; fi
done
[ $# = 0 ] || digests=$(sha256sum -- "$@") || exit 1
for file; do
    # sha256sum begins a line with a backslash if it has escaped the file's name.
    digests=${digests#\\}
    printf '%s %s\n' "${digests%% *}" "$file"
    digests=${digests#*"$eol"}
done
echo '[end]'
