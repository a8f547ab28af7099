# Defines `is_packaged_file FILE PACKAGE…`: whether a configuration file has the text that one of these packages came with.
#
# Only the named packages count, because a site may ship its own configuration in another package.
is_packaged_file() (
    file=$1
    shift
    [ -f "$file" ] || exit 1
    dpkg-query -W -f '${Conffiles}\n' "$@" 2>/dev/null | grep -qF " $file $(md5sum <"$file" | cut -d' ' -f1)" && exit 0
    rpm -q --qf '[%{FILENAMES} %{FILEDIGESTS}\n]' "$@" 2>/dev/null | grep -qxF "$file $(sha256sum <"$file" | cut -d' ' -f1)"
)
