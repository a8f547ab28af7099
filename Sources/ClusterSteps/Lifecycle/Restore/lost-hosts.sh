# $1 address, then ports; prints `answers` if anything at that address answers.
address=$1
shift
case $address in *:*) host="[$address]" ;; *) host=$address ;; esac

# PORT
is_open() {
    if command -v curl >/dev/null; then
        curl -q -sk --noproxy '*' --max-time $((3 * ${timeout_factor:-1})) -o /dev/null "https://$host:$1/"
        case $? in 6 | 7 | 28 | 127) return 1 ;; esac
    else
        timeout 3 bash --norc -c 'exec 3<>"/dev/tcp/$0/$1"' "$address" "$1"
    fi
}

command -v curl >/dev/null 2>&1 || command -v bash >/dev/null 2>&1 || echo unable
ping -c 1 -W 2 "$address" >/dev/null 2>&1 && echo answers &
for port; do
    is_open "$port" 2>/dev/null && echo answers &
done
wait
