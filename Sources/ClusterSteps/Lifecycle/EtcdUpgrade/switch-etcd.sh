# Stops etcd, switches its version, and starts it, all in one script, so that a crash of the admin machine leaves no member stopped.
#
# $1 is `new`, or `old` for a rollback. A static pod gets the staged manifest. A unit gets the
# binaries in the folder $2, and its old binaries are kept with the change.
. Access/Kubernetes/yaml-values.sh
. Components/Etcd/etcd-parking.sh
. Components/Etcd/etcd-program.sh
. Basics/script-outcome.sh
. Basics/staged-files.sh
find_etcd_installation "$1"
open_change "$2"
shift 2

side=$1
manifest=$staged/$side$kubernetes/manifests/etcd.yaml
program=$(unit_program)
installed=${program%/*}
kept=$staged/old-programs
if [ "$side" = old ]; then programs=$kept; else programs=$2; fi

keep_old_programs() {
    local each
    [ ! -d "$kept" ] || return 0
    mkdir -p "$kept.part" || return 1
    for each in etcd etcdctl etcdutl; do
        [ ! -e "$installed/$each" ] || cp -pL -- "$installed/$each" "$kept.part/" || return 1
    done
    sync -f "$kept.part" && mv -T -- "$kept.part" "$kept"
}
# Copy the binaries next to their destinations while etcd still runs, so that a full disk causes no outage.
draft_programs() {
    local each
    for each in etcd etcdctl etcdutl; do
        [ ! -e "$programs/$each" ] || install -m 755 -- "$programs/$each" "$(draft_of "$installed/$each")" || return 1
    done
}
place_programs() {
    local each
    for each in etcd etcdctl etcdutl; do
        [ ! -e "$programs/$each" ] || put_in_place "$(draft_of "$installed/$each")" "$installed/$each" || return 1
    done
}

if [ "$etcd_form" = unit ]; then
    [ -x "$programs/etcd" ] || end_as unchanged "there is no $programs/etcd"
    keep_old_programs || end_as unchanged "the old binaries cannot be saved in $kept"
    draft_programs || end_as unchanged "the binaries cannot be written to $installed"
else
    [ -s "$manifest" ] || end_as unchanged "there is no $manifest"
    # If an earlier attempt already installed the new image, keep that manifest: an operator may have repaired it since.
    if [ "$side" = new ] && [ "$(images_of "$etcd_source")" != "$(images_of "$staged/old$kubernetes/manifests/etcd.yaml")" ]; then
        [ "$(images_of "$etcd_source")" != "$(images_of "$manifest")" ] || manifest=
    fi
fi

park_etcd

# etcd is started again even if this fails.
if [ "$etcd_form" = unit ]; then
    place_programs
else
    etcd_source=$parked_etcd
    [ -z "$manifest" ] || replace "$parked_etcd" <"$manifest"
fi
placed=$?
start_etcd voter
[ "$placed" = 0 ] || fail "its $side files could not be put in place"
