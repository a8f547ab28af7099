# Read-only: the fact `host.swap`, parsed by SwapState.
. Access/Kubernetes/kubelet-files.sh
read_kubelet
echo '[active]'; awk 'NR > 1 { print $1 }' /proc/swaps 2>/dev/null
echo '[target]'; systemctl is-enabled swap.target 2>/dev/null
echo '[fstab]'; awk '$1 !~ /^#/ && $3 == "swap" && $4 !~ /(^|,)noauto(,|$)/' /etc/fstab 2>/dev/null
echo '[units]'
origin() { if [ -e "/etc/systemd/system/$1" ]; then printf '%s own\n' "$1"; else printf '%s %s\n' "$1" "$2"; fi; }
# With only a type, systemd would work out the state of every unit file on the host.
swap_units=$(systemctl list-unit-files --no-legend --plain '*.swap' 2>/dev/null)
[ -z "$swap_units" ] || printf '%s\n' "$swap_units" | while read -r unit state rest; do
    case $state in
    masked) ;;
    enabled | masked-runtime) origin "$unit" installed ;;
    generated)
        case $(systemctl show -p SourcePath "$unit" 2>/dev/null) in *fstab) ;; *) printf '%s generated\n' "$unit" ;; esac ;;
    *)
        systemctl show -p WantedBy -p RequiredBy "$unit" 2>/dev/null | grep -q '=.' && origin "$unit" installed ;;
    esac
done
makers='zramswap.service zram-swap.service zram-config.service armbian-zram-config.service dphys-swapfile.service'
makers="$makers systemd-swap.service swapspace.service"
# shellcheck disable=SC2086 # the list is split into words on purpose
[ -z "$(systemctl list-unit-files --no-legend --plain $makers 2>/dev/null)" ] || for unit in $makers; do
    systemctl is-enabled --quiet "$unit" 2>/dev/null && origin "$unit" installed
done
callers=$(grep -lsE '^ExecStart(Pre|Post)?=.*swapon' /etc/systemd/system/*.service /usr/lib/systemd/system/*.service)
[ -z "$callers" ] || printf '%s\n' "$callers" | sed 's#.*/##' | sort -u | while read -r unit; do
    case " $makers " in *" $unit "*) continue ;; esac
    systemctl is-enabled --quiet "$unit" 2>/dev/null && printf '%s caller\n' "$unit"
done
echo '[masked]'
[ -z "$swap_units" ] || printf '%s\n' "$swap_units" | awk '$2 == "masked" { print $1 }'
echo '[zram]'
for file in /etc/systemd/zram-generator.conf /usr/local/lib/systemd/zram-generator.conf \
    /usr/lib/systemd/zram-generator.conf /run/systemd/zram-generator.conf /etc/systemd/zram-generator.conf.d/*.conf \
    /usr/local/lib/systemd/zram-generator.conf.d/*.conf /usr/lib/systemd/zram-generator.conf.d/*.conf \
    /run/systemd/zram-generator.conf.d/*.conf; do
    [ ! -e "$file" ] || { echo "file $file"; sed 's/^/line /' "$file"; }
done
echo '[agent]'; [ ! -e /etc/waagent.conf ] || grep -ls '^ResourceDisk.EnableSwap=y' /etc/waagent.conf
# Without a device, swapon only lists swap, or turns on what fstab has.
echo '[scripts]'
set --
for file in /etc/rc.local /etc/rc.d/rc.local /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/root /var/spool/cron/root; do
    case $file in
    */rc.local) [ -x "$file" ] || continue ;;
    *.dpkg-* | *.rpm* | *~) continue ;;
    esac
    [ ! -f "$file" ] || set -- "$@" "$file"
done
turning_on="^[^#]*swapon([[:space:]]+(-[^[:space:]]+|[0-9]+))*[[:space:]]+([/\$\"']|(PART)?(LABEL|UUID)=|-[LU])"
scripts=$(grep -lsE "$turning_on" /dev/null "$@")
[ -z "$scripts" ] || with_lines "$scripts" readlink -f | sort -u
echo '[kubelet]'
kubelet_setting failSwapOn 'failSwapOn: '
case $words_of_unit in *--fail-swap-on*)
    printf '%s\n' "$words_of_unit" | grep -oE -- '--fail-swap-on(=[A-Za-z0-9]+)?' | tail -n 1 ;;
esac
echo '[memory]'; awk '$1 == "SwapTotal:" { t = $2 } $1 == "SwapFree:" { f = $2 } $1 == "MemAvailable:" { print $2 }
    END { print t - f }' /proc/meminfo 2>/dev/null
echo '[end]'
