# $1 path, $2 digest of content that need not be printed, $3 the largest content that is printed, in bytes.
echo '[kind]'
if [ -L "$1" ]; then printf 'link %s\n' "$(readlink -- "$1")"
elif [ -f "$1" ]; then echo file
elif [ -d "$1" ]; then echo folder
elif [ -e "$1" ]; then echo other
else echo absent; fi
echo '[attributes]'; sum=; size=
if [ -f "$1" ] && [ ! -L "$1" ]; then
    stat -c '%a %U %G %u %g' -- "$1"
    sum=$(timeout 8 sha256sum <"$1") && sum=${sum%% *} && size=$(stat -c %s -- "$1")
fi
echo '[digest]'; [ -z "$size" ] || echo "$sum $size"
echo '[content]'
if [ -n "$size" ] && [ "$sum" != "$2" ] && [ "$size" -le "$3" ]; then echo told; base64 -w 0 <"$1"; echo; fi
echo '[end]'
