# Read-only: the seconds from $4 (since 1970) to the end of the window from $2 to $3 in the zone $1; nothing outside it.
. Basics/shell-basics.sh
[ "$1" = UTC ] || [ -f "/usr/share/zoneinfo/$1" ] || fail "it does not know the time zone '$1' (package tzdata)"
export TZ="$1"
echo '[seconds]'
# Each minute of the next 25 hours by the zone's clock, which may be put forward or back meanwhile.
this_minute=$(($4 - $4 % 60))
seq -f @%.0f "$this_minute" 60 $(($4 + 90000)) | date -f - '+%H:%M %s' 2>/dev/null |
    awk -v from="$2" -v to="$3" -v now="$4" '
        { is_outside = from < to ? $1 < from || $1 >= to : $1 < from && $1 >= to }
        is_outside { if (NR > 1) print $2 - now; exit }'
echo '[end]'
