# $1 address, then ports; says `answers` when anything there does.
command -v curl >/dev/null 2>&1 || echo unable
ping -c 1 -W 2 "$1" >/dev/null 2>&1 && echo answers &
address=$1; shift; case $address in *:*) address="[$address]" ;; esac
for port in "$@"; do
    {
        curl -sk --noproxy '*' --max-time 3 -o /dev/null "https://$address:$port/"
        case $? in 6 | 7 | 28 | 127) ;; *) echo answers ;; esac
    } 2>/dev/null &
done
wait
