# Reads single words out of manifests and kubeconfigs, however they are quoted. Each function prints nothing if there is no such file.
#
#   image_of MANIFEST        prints the first image; `images_of` prints that of each container
#   server_of KUBECONFIG     prints the URL of the first cluster; `servers_of` prints that of each
image_of() { print_values "$1" image first; }
images_of() { print_values "$1" image all; }
server_of() { print_values "$1" server first; }
servers_of() { print_values "$1" server all; }

# FILE KEY first|all
print_values() {
    local key value
    [ -f "$1" ] && [ -r "$1" ] || return 0
    while IFS=' 	' read -r key value || [ -n "$key" ]; do
        case "$key $value" in
        "$2: "*) ;;
        "- $2: "*) value=${value#*: } ;;
        *) continue ;;
        esac
        value=${value#"${value%%[! \"\']*}"}
        printf '%s\n' "${value%%[[:space:]\"\']*}"
        [ "$3" = all ] || return 0
    done <"$1"
}
