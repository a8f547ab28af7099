# $1 minor, then `NAME=VERSION …`, from that minor's repository beside the host's own. `NAME=newest` is the newest that it has.
. Access/Packages/package-manager.sh
. Access/Packages/use-minor.sh
set_up_packages

minor=$1; shift; trap restore_holds EXIT; finish_interrupted || exit 1
downgrade_option=--allow-downgrades
for item in "$@"; do
    is_at "${item%%=*}" "${item#*=}" || [ -n "$(exact_version "${item%%=*}" "${item#*=}")" ] || { use_minor "$minor"; break; }
done
for item in "$@"; do
    shift
    if [ "${item#*=}" = newest ]; then
        newest=$(offered_versions "${item%%=*}" | sed -n "s/^\(1\.$minor\.[0-9]*\)-.*/\1/p" | sort -V | tail -n 1)
        [ -n "$newest" ] || fail "the package repository of 1.$minor has no ${item%%=*}"
        item=${item%%=*}=$newest
    fi
    set -- "$@" "$item"
done
install_packages "$@"
