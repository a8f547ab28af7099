# Passes what `find_client` has found from one script to another, as the text `found_etcd`. It has paths, but no keys.
# shellcheck disable=SC2034,SC2154 # it shares its variables with the libraries and the including script
. Components/Etcd/etcd-search.sh
known_variables='pid name data etcd_quota form source unit url ca cert key via inner cid metrics_urls election_timeout has_gateway'
print_etcd() { for variable in $known_variables; do eval "printf '%s=%s\n' $variable \"\$$variable\""; done; }
recall_etcd() {
    [ -n "${found_etcd-}" ] || return 1
    for variable in $known_variables; do
        pick "$found_etcd" "$variable="
        eval "$variable=\$picked"
    done
}
# As the start of etcd-access.sh, with less work if the command has the discovery.
recall_or_find_etcd() { recall_etcd || { find_installation; find_client; }; }
# Sets `metrics_urls` and `election_timeout`, from the settings that were read last.
note_monitoring() {
    setting listen-metrics-urls; metrics_urls=$v
    setting election-timeout; election_timeout=$v
}
