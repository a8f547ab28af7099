# shellcheck shell=sh
# On any host: an IPv6 address that ends like its other one, and routes to the nodes' pods.
while read -r address name _; do
    case $name in
    "$(uname -n)") ip -6 address replace "fd77::${address##*.}/64" dev host0 nodad ;;
    master* | worker*) ip -6 route replace "fd00:1:0:${address##*.}::/64" via "fd77::${address##*.}" dev host0 onlink ;;
    esac
done </etc/hosts
# Leads nowhere, but connections to Services need a route.
ip -6 route replace default via fd77::1 dev host0 onlink
: >/etc/default/kubelet
