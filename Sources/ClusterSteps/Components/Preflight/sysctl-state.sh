# Read-only: the fact `host.sysctl`, parsed by SysctlState.
# Sets: file
. Basics/drop-ins.sh
. Basics/file-reading.sh
# KEY: sets `file`.
find_file() {
    file=$1
    while [ "$file" != "${file#*.}" ]; do file=${file%%.*}/${file#*.}; done
    file=/proc/sys/$file
}
print_files() {
    local file
    for file; do print_file "$file" "$file "; done
}

echo '[live]'
files=
for key; do find_file "$key"; files=$files$file$eol; done
values=$(with_lines "$files" grep -sH '' /dev/null)
for key; do
    find_file "$key"
    pick "$values" "$file:"
    [ ! -r "$file" ] || printf '%s %s\n' "$key" "$picked"
done
echo '[files]'
find_drop_ins /etc/sysctl.d /run/sysctl.d /usr/local/lib/sysctl.d /usr/lib/sysctl.d
with_lines "$drop_ins" print_files
# Ubuntu enables the unit on every host, and it does nothing until `ufw enable`.
if [ -r /etc/ufw/sysctl.conf ] && grep -qsi '^ENABLED=.\?yes' /etc/ufw/ufw.conf && systemctl is-enabled --quiet ufw 2>/dev/null; then
    sed "s#^#/etc/ufw/sysctl.conf #" /etc/ufw/sysctl.conf
fi
if systemctl is-enabled --quiet systemd-networkd 2>/dev/null; then
    for f in /usr/lib/systemd/networkd.conf.d/*.conf /etc/systemd/networkd.conf /etc/systemd/networkd.conf.d/*.conf; do
        [ ! -r "$f" ] || sed -n "s#^IPv\([46]\)Forwarding=#$f net.ipv\1.conf.all.forwarding = #p" "$f" |
            sed -e 's/= \(yes\|true\|on\)$/= 1/' -e 's/= \(no\|false\|off\)$/= 0/'
    done
fi
echo '[manual]'; grep -sE 'forward|bridge' /etc/sysctl.conf
echo '[loader]'; systemctl is-enabled systemd-sysctl.service 2>/dev/null
echo '[advertised]'
routes=$(ip -6 route show default proto ra 2>/dev/null)
[ -z "$routes" ] || printf '%s\n' "$routes" | sed -n 's/.* dev \([^ ]*\).*/\1/p' | sort -u | while read -r link; do
    [ "$(cat "/proc/sys/net/ipv6/conf/$link/accept_ra" 2>/dev/null)" = 2 ] || echo "$link"
done
echo '[end]'
