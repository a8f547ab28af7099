# Defines `answers_probe URL`, which probes as the kubelet does: without credentials, and without a proxy.
answers_probe() { curl -q -gsfk --noproxy '*' -m 3 -o /dev/null --url "$1"; }
