# Defines `ask_gateway METHOD [BODY]`, which prints the answer of etcd's JSON gateway, and replaces its subshell.
#
# curl is one process where etcdctl starts six threads, and status is read very often. etcd may have no gateway, or refuse a client
# certificate there, so only a good answer counts, and etcdctl explains all others. Include it after `find_client`.
# shellcheck disable=SC2154 # etcd-search.sh sets the variables
ask_gateway() {
    exec curl -q --silent --fail --globoff --noproxy '*' --max-time "${timeout_factor:-1}" \
        ${ca:+--capath /dev/null --cacert "$ca" --cert "$cert" --key "$key"} --data "${2:-"{}"}" "$url/v3/$1" 2>/dev/null
}
