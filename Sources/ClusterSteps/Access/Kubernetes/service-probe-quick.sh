# Defines `probe_quickly NAME SERVER ADDRESS PORT POD…`, which prints the rows of service-probe-of.sh if everything answers at once.
# SERVER and POD are name servers, as ADDRESS/PORT.
#
# That is the usual case, and perl needs one process for it where bash needs four for each query. At the first problem, or without
# perl, the function fails and prints nothing.
# shellcheck disable=SC2016 # for perl
probe_quickly() {
    ${network_of:+nsenter -t "$network_of" -n} perl -e '
        use strict;
        use Socket qw(getaddrinfo AI_NUMERICHOST SOCK_DGRAM SOCK_STREAM);
        my ($seconds, $name, $server, $address, $port, @pods) = @ARGV;
        $SIG{ALRM} = sub { exit 1 };
        alarm $seconds;

        sub connection {
            my ($type, $address, $port) = @_;
            my ($error, $peer) = getaddrinfo($address, $port, { flags => AI_NUMERICHOST, socktype => $type });
            exit 1 if $error;
            socket(my $link, $peer->{family}, $type, 0) or exit 1;
            connect($link, $peer->{addr}) or exit 1;
            return $link;
        }
        # RFC 1035, section 4.1
        sub dns_row {
            my ($word, $address, $port) = @_;
            my $link = connection(SOCK_DGRAM, $address, $port);
            my $header = pack "a2 n5", "RB", 0x100, 1, 0, 0, 0;
            my $question = pack("(C/a*)*", split(/[.]/, $name), "") . pack("n2", 1, 1);
            syswrite($link, $header . $question) or exit 1;
            sysread($link, my $answer, 512) >= 4 or exit 1;
            my $code = unpack("x3 C", $answer) % 16;
            return "$word\t$address\t$code\n";
        }

        my @rows;
        push @rows, "service\tyes\n" if $address && connection(SOCK_STREAM, $address, $port);
        if ($server) {
            push @rows, dns_row("dns-pod", split m{/}) for @pods;
            push @rows, dns_row("dns", split m{/}, $server);
        }
        alarm 0;
        print @rows;' -- "${timeout_factor:-1}" "$@" 2>/dev/null
}
