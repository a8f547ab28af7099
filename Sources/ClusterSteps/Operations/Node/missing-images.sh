# Read-only: the fact `host.missing-images`, parsed by MissingImages. Prints the images that are not here, and that their registry does not have.
#
# Only containerd can ask a registry without pulling. Any other answer than "not found" may be for lack of the kubelet's credentials.
. Access/Kubernetes/runtime-client.sh
. Basics/lines.sh
export GOMAXPROCS=1
echo '[missing]'
configured=$(containerd_configuration)
if command -v ctr >/dev/null 2>&1 && ! has_inline_registries; then
    folder=$(registries_folder)
    use_proxy_of_daemon
    present=$(pods_ctr --timeout 5s images list --quiet 2>/dev/null)
    for image; do
        full_image_name "$image" >/dev/null
        name=$full_name
        case $eol$present$eol in *"$eol$name$eol"*) continue ;; esac
        said=$(timeout 5 ctr content fetch-object ${folder:+"--hosts-dir=$folder"} "$name" 2>&1 >/dev/null)
        # A registry that does not answer would cost this time for each image.
        [ "$?" != 124 ] || break
        case $said in *"$name: not found") echo "$image" ;; esac
    done
fi
echo '[end]'
