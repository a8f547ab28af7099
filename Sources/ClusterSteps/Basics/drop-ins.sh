# `find_drop_ins FOLDER…` sets `drop_ins` to the `.conf` files of these folders, one a line, as systemd and modprobe read them: in the
# order of their names, and of equal names only the file in the first folder.
# Sets: drop_ins
# shellcheck disable=SC3012 # dash, bash and busybox compare texts
. Basics/lines.sh
find_drop_ins() {
    local folder file
    drop_ins=
    for folder; do
        for file in "$folder"/*.conf; do
            [ ! -e "$file" ] || add_drop_in "$file"
        done
    done
}
# FILE
add_drop_in() {
    local later next
    case $drop_ins in *"/${1##*/}$eol"*) return 0 ;; esac
    later=$drop_ins
    drop_ins=
    while [ -n "$later" ]; do
        next=${later%%"$eol"*}
        [ "${next##*/}" \< "${1##*/}" ] || break
        drop_ins=$drop_ins$next$eol
        later=${later#*"$eol"}
    done
    drop_ins=$drop_ins$1$eol$later
}
