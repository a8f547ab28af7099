# Passes what `set_up_etcdctl` has found from one script to another, as the text `found_etcd`. It has paths, but no keys.
#
#   print_etcd                 prints that text
#   recall_etcd                sets the variables from it; fails if the command has no such discovery
#   recall_or_find_etcd PKI    in place of `set_up_etcdctl`
# Reads: found_etcd
# Sets: election_timeout etcd_quota known_variables metrics_urls
. Components/Etcd/etcd-client.sh
known_variables='etcd_pid etcd_name etcd_data etcd_form etcd_source etcd_unit etcd_url etcd_ca etcd_certificate etcd_key
    etcdctl_place inner_etcdctl etcd_container etcd_quota metrics_urls election_timeout'
print_etcd() {
    local variable
    for variable in $known_variables; do eval "printf '%s=%s\n' $variable \"\$$variable\""; done
}
recall_etcd() {
    local variable
    [ -n "${found_etcd-}" ] || return 1
    for variable in $known_variables; do
        pick "$found_etcd" "$variable="
        eval "$variable=\$picked"
    done
}
recall_or_find_etcd() {
    ! recall_etcd || return 0
    set_up_etcdctl "$1"
    note_etcd_tuning
}
# It uses the settings that were read last.
note_etcd_tuning() {
    pick_etcd_setting quota-backend-bytes
    etcd_quota=$picked
    pick_etcd_setting listen-metrics-urls
    metrics_urls=$picked
    pick_etcd_setting election-timeout
    election_timeout=$picked
}
