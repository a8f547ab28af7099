# Passes what `find_client` has found from one script to another, as the text `found_etcd`. It has paths, but no keys.
# shellcheck disable=SC2154 # the libraries set the variables
. Components/Etcd/etcd-search.sh
known_variables='pid name data etcd_quota source unit url ca cert key via inner cid'
print_etcd() { for variable in $known_variables; do eval "printf '%s=%s\n' $variable \"\$$variable\""; done; }
recall_etcd() {
    [ -n "${found_etcd-}" ] || return 1
    for variable in $known_variables; do
        pick "$found_etcd" "$variable="
        eval "$variable=\$picked"
    done
}
