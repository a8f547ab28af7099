# `usable PATH`, `small PATH MIB`, and `follow PATH`, which adds the links on the way of a path, and where it really is, to `followed`.
# Reads: etcd_data
# Sets: followed known_links link_target
# shellcheck disable=SC2221,SC2222 # every line of patterns starts with the empty one, so that tests do not relocate its paths
usable() {
    case $1/ in "$etcd_data"/*) return 1 ;; esac
    [ ! "$1" -ef "$etcd_data" ] || return 1
    case $1 in
        '' |/proc/*|/sys/*|/dev/*|/run/*|/var/run|/var/run/*|/var/lock|/var/log|/var/log/*) return 1 ;;
        '' |/var/lib/containerd|/var/lib/containerd/*|/var/lib/docker|/var/lib/docker/*) return 1 ;;
        '' |/etc/ssl/certs|/etc/pki|/etc/ca-certificates|/usr/share/ca-certificates) return 1 ;;
        '' |/usr/libexec/kubernetes/*) return 1 ;;
        '' |/etc/hosts|/etc/resolv.conf|/etc/localtime) return 1 ;;
        '' |/usr/lib/systemd/*) ;; '' |/usr/lib/*|/usr/lib64/*) return 1 ;;
        /*/*) ;; /bin|/sbin|/lib*) return 1 ;; *) [ -L "$1" ] ;;
    esac
}
small() {
    find "$1" -xdev -printf '%s\n' 2>/dev/null \
        | awk -v most="$2" '{ bytes += $1 } NR > 5000 || bytes > most * 1048576 { exit 1 }'
}
follow() {
    local rest at hops part
    rest=$1; at=; hops=0
    while [ -n "$rest" ] && [ "$hops" -lt 40 ]; do
        rest=${rest#/}; part=${rest%%/*}; rest=${rest#"$part"}
        case $part in '' | .) continue ;; ..) at=${at%/*}; continue ;; esac
        at=$at/$part; [ -L "$at" ] || continue
        add_if_usable "$at"; hops=$((hops + 1)); read_link "$at"; at=${at%/*}
        case $link_target in /*) at= ;; esac
        rest=$link_target$rest
    done
    add_if_usable "$at"
}
add_if_usable() { if usable "$1" && [ -e "$1" ]; then followed=$followed$eol$1; fi; }
# LINK: sets `link_target`. Many paths lead through the same link, such as /lib.
known_links=
read_link() {
    pick "$known_links" "$1$tab"
    link_target=${picked:-$(readlink "$1")}
    known_links=$known_links$eol$1$tab$link_target
}
