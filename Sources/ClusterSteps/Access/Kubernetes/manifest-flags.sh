# Reads the flags of a static pod's manifest, however they are quoted. All scripts use these functions.
#
#   manifest_flags MANIFEST        prints all of them, as `--NAME=VALUE`
#   read_flags MANIFEST…           sets `flags_of_pod` to these lines
#   manifest_flag MANIFEST NAME    prints the value that counts: the last one
#   read_images MANIFEST…          lets `image_of MANIFEST` set `unquoted` to the first image of one of them, or to nothing
#   api_server_flag NAME           the same, of this master's API server
#   api_server_etcd                prints the API server's etcd servers, each with a comma behind it
# shellcheck disable=SC2154 # the including script sets `kubernetes`, and lines.sh `eol`, `joined` and `unquoted`
. Basics/lines.sh
read_flags() {
    flags_of_pod=
    [ -r "$1" ] || return 1
    for flags_file; do
        [ -f "$flags_file" ] && [ -r "$flags_file" ] || continue
        item_before=
        while IFS=' ' read -r item_mark item_of_pod || [ -n "$item_mark" ]; do
            case $item_mark:$item_of_pod in '#'*) ;; -:?*) add_item_of_pod ;; *) item_before= ;; esac
        done <"$flags_file"
    done
    flags_of_pod=${flags_of_pod%"$eol"}
}
# A flag's value may also be the next item of the list.
add_item_of_pod() {
    case $item_of_pod in *'#'*) item_of_pod=${item_of_pod%%[[:space:]]#*} ;; esac
    while :; do
        case $item_of_pod in *[[:space:]]) item_of_pod=${item_of_pod%?} ;; *) break ;; esac
    done
    with_parts "\"'" "$item_of_pod" join_parts
    case $joined in -*) item_of_pod=$joined ;; *) item_of_pod=$item_before=$joined ;; esac
    case $joined in *=*) item_before= ;; *) item_before=$joined ;; esac
    case ${item_of_pod%%=*} in
    "$item_of_pod" | *[!a-z0-9-]*) ;;
    --?*) flags_of_pod=$flags_of_pod$item_of_pod$eol ;;
    esac
}
manifest_flags() { read_flags "$1" && print_lines "$flags_of_pod" ''; }
manifest_flag() {
    read_flags "$1" || :
    pick "$flags_of_pod" "--$2="
    [ -z "$picked" ] || printf '%s\n' "$picked"
}
read_images() { images_of_pods=$(grep -asH -m 1 '^ *-* *image:' "$@"); }
image_of() {
    pick "$images_of_pods" "$1:"
    unquote "${picked#*image:}"
    unquoted=${unquoted#"${unquoted%%[! ]*}"}
    unquoted=${unquoted%% *}
}
api_server_flag() { manifest_flag "$kubernetes/manifests/kube-apiserver.yaml" "$1"; }
# This flag is a list, which grows each time that it is given.
api_server_etcd() {
    manifest_flags "$kubernetes/manifests/kube-apiserver.yaml" | sed -n 's/^--etcd-servers=//p' | tr '\n' ,
}
