# Gives the kubelet the files of a record, and pulls the images of its manifests, which the kubelet may have removed since.
. Rollback/node-record.sh
. General/file-writing.sh
. Node/runtime-client.sh

[ -f "$record/packages" ] || fail "there is no record $record"
for component in $components; do
    image=$(image_in "$record/$component.yaml")
    [ -z "$image" ] || pull_image "$image" || fail "$image cannot be pulled"
done
# They get the time of now: that is how a plan tells that the installed kubeadm has nothing left to write.
for file in $files; do
    if [ -e "$record/${file##*/}" ]; then
        mkdir -p "${file%/*}" && copy_file "$record/${file##*/}" "$file" && touch "$file"
    else
        rm -f -- "$file"
    fi || fail "$file cannot be put back"
done
