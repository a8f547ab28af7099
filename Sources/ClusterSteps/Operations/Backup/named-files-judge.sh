# `judge LINE…` takes lines of classes and paths. It adds the paths to archive to `named`, and those that a service lacks to
# `missing`. It sets `unread` to the files to search for further names.
#
# Sizes are asked once for all files, because a master has about a hundred.
# Reads: kubernetes
# Sets: configurations if_small judged missing named unread whole_folders
judged=$eol
judge() {
    local line path
    configurations=; if_small=
    for line; do
        case $judged in *"$eol$line$eol"*) continue ;; esac
        judged=$judged$line$eol
        for path in ${line#* }; do judge_path "${line%% *}" "$path"; done
    done
    [ -z "$if_small" ] || named=$named$eol$(with_lines "$if_small" find_small)
    unread=
    [ -z "$configurations" ] || unread=$(with_lines "$configurations" find_readable)
}
find_small() { find "$@" -maxdepth 0 -size -1048577c 2>/dev/null; }
find_readable() { find "$@" -type f -size -2048; }
# PATH: whether it is archived anyway, so that its size does not matter. A link on the way may lead out of the folder.
is_in_whole_folder() {
    local above
    case $1/ in */../*) return 1 ;; esac
    above=$1
    while [ -n "$above" ] && [ ! -L "$above" ]; do
        case $whole_folders in *"$eol$above$eol"*) return 0 ;; esac
        above=${above%/*}
    done
    return 1
}
# CLASS PATH
judge_path() {
    local class path
    class=$1
    path=$2
    usable "$path" || return 0
    if [ ! -e "$path" ]; then
        case $class$path in *[*?[]*|*bin/*) ;; [CF]*) missing=$missing$eol$path ;; esac
        return 0
    fi
    if [ -f "$path" ]; then
        [ -x "$path" ] && is_elf "$path" && return 0
        case $class in [fv]) is_in_whole_folder "$path" || if_small=$if_small$eol$path; return 0 ;; esac
    elif [ -d "$path" ]; then
        case $class$path in
        f*) return 0 ;;
        # The cluster's certificates are archived whatever their size, also if they are behind a link.
        "v$kubernetes/pki" | "v$kubernetes/pki/"*) ;;
        v*) ! is_in_whole_folder "$path" && small "$path" 1 || return 0 ;;
        t*) whole_folders=$whole_folders$path$eol ;;
        esac
    else return 0; fi
    named=$named$eol$path
    case $class in [cC]) configurations=$configurations$eol$path ;; esac
}
