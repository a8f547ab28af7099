# Read-only: the API server's encryption configuration, if it has one; $1 is the folder of kubernetes.
# The flag has the path in the container, which the volumes translate.
for manifest in "$1/manifests/kube-apiserver.yaml" /var/lib/rollbook-host/parked/kube-apiserver.yaml ''; do [ ! -f "$manifest" ] || break; done
[ -n "$manifest" ] || exit 0
set -- "$(tr -d "\"'" <"$manifest" | awk '
  function close_item() { if (mount != "") mounts[name] = mount; if (path != "") paths[name] = path; name = mount = path = "" }
  sub(/^ *- */, "") { close_item() }
  sub(/^--encryption-provider-config=/, "") { file = $1 }
  $1 == "name:" && name == "" { name = $2 }
  $1 == "mountPath:" { mount = $2 }
  $1 == "path:" { path = $2 }
  END {
    close_item(); found = file
    for (name in mounts) if (index(file "/", mounts[name] "/") == 1 && length(mounts[name]) > longest) {
      longest = length(mounts[name]); found = paths[name] substr(file, longest + 1)
    }
    print found
  }')"
. General/pack-files.sh
