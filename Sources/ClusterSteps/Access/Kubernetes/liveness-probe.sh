# Defines `is_live URL`, which probes as the kubelet does: without credentials, and without a proxy.
is_live() { curl -q -gsfk --noproxy '*' -m 3 -o /dev/null --url "$1"; }
