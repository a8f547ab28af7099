# Read-only: the fact `host.dialled`, parsed by DialledPorts.
. Basics/lines.sh
echo '[missing]'
for program in bash timeout; do
    command -v "$program" >/dev/null 2>&1 || { echo "$program"; set --; }
done
echo '[dialled]'
export LC_ALL=C
dial() {
    local said code
    said=$(timeout 3 bash --norc -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>&1)
    code=$?
    said=${said##*"$eol"}
    echo "$1 $2 $code ${said##*: }"
}
# Fewer than 128 ports take one round, which needs no clock.
[ $# -lt 256 ] || begun=$(date +%s)
count=0
while [ $# -gt 1 ]; do
    dial "$1" "$2" &
    shift 2
    count=$((count + 1))
    if [ $((count % 128)) -eq 0 ]; then
        wait
        [ $(($(date +%s) - begun)) -lt 6 ] || break
    fi
done
wait
echo '[end]'
