# Lists the files to back up on an etcd host.
. Operations/Backup/collectable-files-common.sh

roots() {
    units etcd; etcd
}
required=
. Operations/Backup/collectable-files-epilogue.sh
