# `judge LINE…` takes lines of classes and paths. It adds the paths to archive to `named`, and those that a service lacks to
# `missing`. It sets `unread` to the files to search for further names.
#
# Sizes are asked once for all files, because a master has about a hundred.
# shellcheck disable=SC2154 # uses variables of the script that includes it
# shellcheck disable=SC2034 # sets variables for the script that includes it
judged=$eol
judge() {
    configurations=; if_small=
    for line; do
        case $judged in *"$eol$line$eol"*) continue ;; esac
        judged=$judged$line$eol
        class=${line%% *}
        for p in ${line#* }; do judge_path; done
    done
    [ -z "$if_small" ] || named=$named$eol$(with_lines "$if_small" find_small)
    unread=
    [ -z "$configurations" ] || unread=$(with_lines "$configurations" find_readable)
}
# These two replace the subshell that calls them.
find_small() { exec find "$@" -maxdepth 0 -size -1048577c 2>/dev/null; }
find_readable() { exec find "$@" -type f -size -2048; }
# Whether `p` is archived anyway, so that its size does not matter. A link on the way may lead out of the folder.
is_in_whole_folder() {
    case $p/ in */../*) return 1 ;; esac
    above=$p
    while [ -n "$above" ] && [ ! -L "$above" ]; do
        case $whole_folders in *"$eol$above$eol"*) return 0 ;; esac
        above=${above%/*}
    done
    return 1
}
judge_path() {
    usable "$p" || return 0
    if [ ! -e "$p" ]; then
        case $class$p in *[*?[]*|*bin/*) ;; [CF]*) missing=$missing$eol$p ;; esac
        return 0
    fi
    if [ -f "$p" ]; then
        [ -x "$p" ] && is_elf "$p" && return 0
        case $class in [fv]) is_in_whole_folder || if_small=$if_small$eol$p; return 0 ;; esac
    elif [ -d "$p" ]; then
        case $class$p in
        f*) return 0 ;;
        # The cluster's certificates are archived whatever their size, also if they are behind a link.
        "v$kube/pki" | "v$kube/pki/"*) ;;
        v*) ! is_in_whole_folder && small "$p" 1 || return 0 ;;
        t*) whole_folders=$whole_folders$p$eol ;;
        esac
    else return 0; fi
    named=$named$eol$p
    case $class in [cC]) configurations=$configurations$eol$p ;; esac
}
