# If this host holds the IPv4 address $1, announces it with gratuitous ARP (RFC 5227, section 3).
#
# keepalived does that only when it becomes master. Debian always has perl, and Red Hat's systems have arping.
link=$(ip -o -4 addr show to "$1" 2>/dev/null | awk '{ print $2; exit }')
[ -n "$link" ] || exit 0
with_perl() {
    ip -o link show dev "$link" | perl -e '
        ($index, $mac) = <STDIN> =~ /^(\d+):.* link\/ether (\S+)/ or exit 1;
        ($mac, $address, $everyone) = (pack("H*", $mac =~ s/://gr), pack("C4", split /\./, $ARGV[0]), "\xff" x 6);
        ($packet_family, $datagram, $arp, $ethernet, $ipv4, $request) = (17, 2, 0x0806, 1, 0x0800, 1);
        socket(LINK, $packet_family, $datagram, 0) or exit 1;
        $message = pack("nnCCn a6 a4 a6 a4", $ethernet, $ipv4, 6, 4, $request, $mac, $address, $everyone, $address);
        send(LINK, $message, 0, pack("S n i S C C a8", $packet_family, $arp, $index, $ethernet, 0, 6, $everyone)) or exit 1' "$1"
}
# The other host may need a moment to let go.
for _ in 1 2 3; do
    with_perl "$1" 2>/dev/null || arping -q -U -c 1 -w 1 -I "$link" "$1"
    sleep 0.5
done
