# `find_drop_ins FOLDER…` sets `drop_ins` to the `.conf` files of these folders, one a line, as systemd and modprobe read them: in the
# order of their names, and of equal names only the file in the first folder.
# shellcheck disable=SC2154 # lines.sh sets `eol`
# shellcheck disable=SC3012 # dash, bash and busybox compare texts
. Basics/lines.sh
find_drop_ins() {
    drop_ins=
    for drop_in_folder; do
        for drop_in in "$drop_in_folder"/*.conf; do
            [ ! -e "$drop_in" ] || add_drop_in
        done
    done
}
add_drop_in() {
    case $drop_ins in *"/${drop_in##*/}$eol"*) return 0 ;; esac
    later_drop_ins=$drop_ins
    drop_ins=
    while [ -n "$later_drop_ins" ]; do
        next_drop_in=${later_drop_ins%%"$eol"*}
        [ "${next_drop_in##*/}" \< "${drop_in##*/}" ] || break
        drop_ins=$drop_ins$next_drop_in$eol
        later_drop_ins=${later_drop_ins#*"$eol"}
    done
    drop_ins=$drop_ins$drop_in$eol$later_drop_ins
}
