# $1 minor, then `NAME=VERSION …`.
. Packages/package-manager.sh
. Packages/repository-entries.sh

minor=$1; shift; trap 'restore' EXIT; finish_interrupted || exit 1
down=--allow-downgrades
for item in "$@"; do
    is_at "${item%%=*}" "${item#*=}" || [ -n "$(exact "${item%%=*}" "${item#*=}")" ] || { use_minor "$minor"; break; }
done
install "$@"
