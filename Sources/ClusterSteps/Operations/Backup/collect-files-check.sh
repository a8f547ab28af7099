# Each load balancer binary checks the files that it was started with.
#
# Output: `\1program code command`, then the command's output.
check() { program=$1; shift; command -v "$1" >/dev/null 2>&1 || return 0
    said=$("$@" 2>&1 </dev/null); printf '\001%s %d %s\n%s\n' "$program" "$?" "$*" "$said"; }
files=; for d in /proc/[0-9]*; do
    if read -r c 2>/dev/null <"$d/comm" && [ "$c" = haproxy ]; then
        files=$(tr '\0' '\n' <"$d/cmdline" | sed -n '/^-f$/{n;p;}'); [ -n "$files" ] && break; fi
done
[ -n "$files" ] || { [ -e "$1" ] && files=$1; }
if [ -n "$files" ]; then k=$2; g=$3; set --; for f in $files; do set -- "$@" -f "$f"; done
    check haproxy haproxy -c "$@"; set -- - "$k" "$g"; fi
[ -e "$2" ] && check keepalived keepalived -t -f "$2"
[ -e "$3" ] && check nginx nginx -t -c "$3"
exit 0
