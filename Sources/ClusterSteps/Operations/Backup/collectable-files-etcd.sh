# Lists the files to back up on an etcd host.
. Operations/Backup/collectable-files.sh
set_up_collection "$1" "$2" "$3"

print_collectable_files "$(units etcd; etcd)" ''
