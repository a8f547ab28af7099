# Defines `ask_gateway [OPTION…] URL…`, which prints a line for each answer of etcd's JSON gateway, and replaces its subshell.
#
# curl is one process where etcdctl starts six threads, and status is read very often. etcd may have no gateway, or refuse a client
# certificate there, so only a good answer counts, and etcdctl explains all others. Include it after `find_client`.
# shellcheck disable=SC2154 # etcd-search.sh sets the variables
ask_gateway() {
    # The list of members is read with quorum, as etcdctl reads it. Other methods ignore that field.
    exec curl -q --silent --fail --fail-early --globoff --noproxy '*' --max-time "${timeout_factor:-1}" \
        ${ca:+--capath /dev/null --cacert "$ca" --cert "$cert" --key "$key"} \
        --data '{"linearizable":true}' --write-out '\n' "$@" 2>/dev/null
}
