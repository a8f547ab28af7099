# Gives the kubelet the files of a record.
. Lifecycle/Rollback/node-record.sh
. Basics/file-writing.sh
open_record "$1" "$2"

[ -f "$record/packages" ] || fail "there is no record $record"
# Set each file's time to now, which is how a plan detects that the installed kubeadm has nothing left to write.
for file in $recorded_files; do
    if [ -e "$record/${file##*/}" ]; then
        mkdir -p "${file%/*}" && copy_file "$record/${file##*/}" "$file" && touch "$file"
    else
        rm -f -- "$file"
    fi || fail "$file cannot be put back"
done
