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
judge_path() {
    usable "$p" || return 0
    if [ ! -e "$p" ]; then
        case $class$p in *[*?[]*|*bin/*) ;; [CF]*) missing=$missing$eol$p ;; esac
        return 0
    fi
    if [ -f "$p" ]; then
        [ -x "$p" ] && is_elf "$p" && return 0
        case $class in [fv]) if_small=$if_small$eol$p; return 0 ;; esac
    elif [ -d "$p" ]; then
        # All of kubeadm's folder is archived, so the size of its parts does not matter.
        case $class$p in f*) return 0 ;; "v$kube/pki" | "v$kube/pki/"*) ;; v*) small "$p" 1 || return 0 ;; esac
    else return 0; fi
    named=$named$eol$p
    case $class in [cC]) configurations=$configurations$eol$p ;; esac
}
