# Lists the files to back up on an etcd host.
. Backup/collectable-files-common.sh

roots() {
    etcd
}
required=
. Backup/collectable-files-epilogue.sh
