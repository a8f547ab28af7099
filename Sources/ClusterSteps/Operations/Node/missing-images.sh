# Read-only: the fact `host.missing-images`, parsed by MissingImages. Prints the images that are not here, and that their registry does not have.
#
# Only containerd can ask a registry without pulling. Any other answer than "not found" may be for lack of the kubelet's credentials.
. Operations/Node/image-sources.sh
export GOMAXPROCS=1

[ -n "${found_image_sources-}" ] || found_image_sources=$(describe_image_sources)
echo '[missing]'
if [ "$found_image_sources" != unsupported ]; then
    pick "$found_image_sources" 'folder '
    folder=$picked
    with_picked "$found_image_sources" 'variable ' export_proxies
    for image; do
        name=$(full_image_name "$image")
        case $found_image_sources$eol in *"${eol}present $name$eol"*) continue ;; esac
        said=$(timeout 5 ctr content fetch-object ${folder:+"--hosts-dir=$folder"} "$name" 2>&1 >/dev/null)
        # A registry that does not answer would cost this time for each image.
        [ "$?" != 124 ] || break
        case $said in *"$name: not found") echo "$image" ;; esac
    done
fi
echo '[end]'
