# Defines `find_etcd_installation KUBERNETES`, which reads how the cluster's etcd is installed on this host. It need not run.
#
# A host may have more than one etcd: for events, of an application, of a cluster within the cluster. The cluster's is the one that
# the static pod's manifest `etcd.yaml` (also where Rollbook parked it) or the unit `etcd.service` describes.
#
#   etcd_form      static-pod, unit or none
#   etcd_source    the file with its settings: the manifest, or the unit's configuration file, environment file or own file
#   etcd_data      its data folder; empty if that is not known
#   etcd_wal       the folder of its log, if that is not the usual one in `etcd_data`
#
# What cannot be read ends the script with code 9.
# Reads: etcd_config_file flags_of_pod
# Sets: etcd_arguments etcd_client_urls etcd_data etcd_environment etcd_form etcd_name etcd_peer_urls etcd_source etcd_unit etcd_wal
# Sets: etcd_working_folder kubernetes parked_etcd
. Access/Kubernetes/manifest-flags.sh
. Basics/file-reading.sh
. Components/Etcd/etcd-settings.sh
parked_etcd=/var/lib/rollbook-host/parked/etcd.yaml

find_etcd_installation() {
    kubernetes=$1
    etcd_form=none
    etcd_source=
    etcd_unit=
    etcd_arguments=
    etcd_environment=
    etcd_working_folder=
    if [ -f "$kubernetes/manifests/etcd.yaml" ]; then
        read_etcd_manifest "$kubernetes/manifests/etcd.yaml"
    elif [ -f "$parked_etcd" ]; then
        read_etcd_manifest "$parked_etcd"
    else
        read_etcd_unit
    fi

    read_etcd_settings "$etcd_arguments" "$etcd_environment" ''
    if [ "$etcd_form" = unit ] && [ -n "$etcd_config_file" ]; then etcd_source=$etcd_config_file; fi
    pick_etcd_setting name
    etcd_name=$picked
    pick_etcd_setting initial-advertise-peer-urls
    etcd_peer_urls=$picked
    pick_etcd_setting advertise-client-urls
    etcd_client_urls=$picked
    find_etcd_folders
}

read_etcd_manifest() {
    etcd_form=static-pod
    etcd_source=$1
    read_flags "$1"
    etcd_arguments=$flags_of_pod
    [ -r "$1" ] || exit 9
    has_text "$1" ETCD_ || return 0
    etcd_environment=$(awk '
        /^ *- *name: *ETCD_/ { name = $NF; next }
        name != "" && /^ *value: / { sub(/^ *value: */, ""); gsub(/["\047]/, ""); print name "=" $0 }
        { name = "" }' "$1") || exit 9
}

read_etcd_unit() {
    local shown file
    shown=$(systemctl show -p LoadState -p FragmentPath -p WorkingDirectory -p ExecStart -p Environment -p EnvironmentFiles \
        etcd.service 2>/dev/null)
    pick "$shown" LoadState=
    [ "$picked" = loaded ] || return 0
    etcd_form=unit
    pick "$shown" FragmentPath=
    etcd_unit=$picked
    etcd_source=$picked
    pick "$shown" WorkingDirectory=
    case $picked in /*) etcd_working_folder=${picked%/} ;; esac

    etcd_arguments=$(print_lines "$shown" ExecStart= | sed -n 's/.*argv\[\]=\(.*\) ; ignore_errors.*/\1/p' | tr ' ' '\n')
    [ -n "$etcd_arguments" ] || exit 9
    etcd_environment=$(print_lines "$shown" Environment= | tr ' ' '\n')
    for file in $(print_lines "$shown" EnvironmentFiles= | sed 's/ (ignore_errors=.*//'); do
        [ -r "$file" ] || continue
        etcd_source=$file
        etcd_environment=$etcd_environment$eol$(grep -v '^[[:space:]]*#' "$file" | sed "s/=[\"']\(.*\)[\"']\$/=\1/")
    done
}

find_etcd_folders() {
    pick_etcd_setting data-dir
    etcd_data=$picked
    case $etcd_form:$etcd_data in
    unit:/*) ;;
    unit:*)
        etcd_data=$etcd_working_folder/${etcd_data:-${etcd_name:-default}.etcd}
        # etcd's default is no answer while a file that cannot be read may name another folder.
        if [ -n "$etcd_config_file" ] && [ ! -r "$etcd_config_file" ]; then etcd_data=; fi
        ;;
    esac
    etcd_data=${etcd_data%/}
    [ ! -L "$etcd_data" ] || etcd_data=$(readlink -f -- "$etcd_data")

    pick_etcd_setting wal-dir
    etcd_wal=${picked%/}
    [ ! -L "$etcd_wal" ] || etcd_wal=$(readlink -f -- "$etcd_wal")
    [ "$etcd_wal" != "$etcd_data/member/wal" ] || etcd_wal=
}

# Prints why `--initial-cluster` cannot be changed for this member, if that is so. It follows `find_etcd_installation` at once.
obstacle_to_joining() {
    pick_etcd_setting initial-cluster
    if [ "$etcd_form" = none ]; then
        return 0
    elif [ "$etcd_form" = static-pod ] && [ -n "$etcd_config_file" ]; then
        echo "its manifest takes --initial-cluster from the file $etcd_config_file"
    elif [ "$etcd_form" = static-pod ]; then
        [ -n "$picked" ] || echo 'its manifest has no --initial-cluster'
    elif [ -n "$etcd_config_file" ]; then
        [ -f "$etcd_config_file" ] || echo "its configuration file $etcd_config_file is missing"
    elif printf '%s\n' "$etcd_arguments" | grep -Eq '^--?initial-cluster(-state)?(=|$)'; then
        echo 'its unit gives --initial-cluster as a flag, which nothing else overrides; move it to an environment file'
    elif [ "$etcd_source" = "$etcd_unit" ]; then
        echo 'its unit has no environment file for --initial-cluster'
    fi
}
