# Read-only: the fact `host.clock`, parsed by HostClock.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Basics/clock-ticks.sh
. Basics/time-limit.sh
echo '[synchronised]'; timeout 3 timedatectl show -p NTPSynchronized --value 2>/dev/null
! command -v chronyc >/dev/null || timeout 2 chronyc -n tracking 2>/dev/null | grep '^Leap status'
echo '[units]'
limited 10 systemctl show -p Id,LoadState,ActiveState,UnitFileState chrony chronyd systemd-timesyncd ntpsec ntpd ntp openntpd 2>/dev/null
echo '[container]'; container=$(systemd-detect-virt --container 2>/dev/null) && echo "$container"
echo '[ticks]'; echo "$ticks_per_second"
echo '[clock]'
read -r stat <"/proc/$$/stat"; read -r uptime _ </proc/uptime; now=$(date +%s.%N)
set -- ${stat##*) }
shift 19
echo "$now $uptime $1"
echo '[end]'
