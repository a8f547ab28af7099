# Read-only: the API server's encryption configuration, if it has one; $1 is the folder of kubernetes.
. Access/Kubernetes/manifest-flags.sh
. Basics/file-packing.sh
# MANIFEST PATH: prints where a path of the container is on the host, by the volume that is mounted closest to it.
on_host() {
    tr -d "\"'\r" <"$1" | awk -v file="$2" '
        function close_item() {
            if (mount != "") mounts[name] = mount
            if (path != "") paths[name] = path
            name = mount = path = ""
        }
        sub(/^ *- */, "") { close_item() }
        $1 == "name:" && name == "" { name = $2 }
        $1 == "mountPath:" { mount = $2 }
        $1 == "path:" { path = $2 }
        END {
            close_item()
            found = file
            for (name in mounts) if (index(file "/", mounts[name] "/") == 1 && length(mounts[name]) > longest) {
                longest = length(mounts[name])
                found = paths[name] substr(file, longest + 1)
            }
            print found
        }'
}
manifest=$1/manifests/kube-apiserver.yaml
[ -f "$manifest" ] || manifest=/var/lib/rollbook-host/parked/kube-apiserver.yaml
pick_flag "$manifest" encryption-provider-config
named=$picked
[ -n "$named" ] || exit 0
pack_files "$(on_host "$manifest" "$named")"
