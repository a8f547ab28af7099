# Defines `work`, a folder that is removed at the end. The arguments become the options that keep the lists of apt or dnf there,
# so that a plan can read the repositories and change nothing. They start as a copy of the host's, so only what is new is fetched.
# shellcheck disable=SC2154 # the including script sets `pm`
work=$(mktemp -d -p /var/tmp) && chmod 755 "$work" || exit 1
# A fact that is silent for a minute counts as failed, but a slow mirror takes longer. This loop ends when the folder is removed.
(
    seconds=0
    while [ -d "$work" ] && [ "$seconds" -lt 840 ]; do
        sleep 1 2>/dev/null
        seconds=$((seconds + 1))
        [ $((seconds % 20)) != 0 ] || printf ' ' >&2
    done
) >/dev/null &
sign_of_life=$!
trap 'kill "$sign_of_life" 2>/dev/null; rm -rf "$work"' EXIT
if [ "$pm" = apt-get ]; then
    cp -a /var/lib/apt/lists/. "$work"
    mkdir -p "$work/partial"
    set -- -o "Dir::State::lists=$work" -o "Dir::Cache::pkgcache=$work/cache" -o Dir::Cache::srcpkgcache=
elif [ "$pm" = dnf ]; then
    if is_dnf5; then cache=/var/cache/libdnf5; else cache=/var/cache/dnf; fi
    [ ! -d "$cache" ] || cp -a "$cache/." "$work"
    rm -f "$work"/*.pid
    # `-y` accepts the key of a repository's index into that folder; it installs nothing.
    set -- -y "--setopt=cachedir=$work"
fi
