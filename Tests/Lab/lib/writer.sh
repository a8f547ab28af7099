# shellcheck shell=bash
# A client of etcd that writes while something is done to it, and looks afterwards whether everything it was promised is there.

# Numbered keys through some members, over one connection each; every acknowledged number goes to FILE.
command_write() { # FILE [MEMBER…]: until it is told to stop
    local file=${1-} name numbers=()
    [[ -n $file ]] || fail "no file given" "lab write" "lab write /tmp/acknowledged master1 master3"
    shift
    for name in "${@:-${LAB_MEMBERS[@]}}"; do numbers+=("${name: -1}"); done
    exec /usr/bin/python3 -B "$LAB_HOME/lib/writer.py" "${numbers[@]}" >"$file"
}

# Every number of FILE must be there; prints how many are, and fails when one is not.
command_written() { # FILE
    local file=${1-} lost
    [[ -s $file ]] || fail "nothing was acknowledged" "${file:-lab written}" "lab write FILE"
    lost=$(comm -23 <(sort "$file") <(lab_etcdctl get /lab/written/ --prefix --print-value-only | sort) | head -n5 | paste -sd' ')
    [[ -z $lost ]] || fail "acknowledged writes are lost" "keys /lab/written/: $lost" "lab etcdctl endpoint status"
    wc -l <"$file"
}
