# Defines `make_private_lists`, after which the words of `list_options` keep the lists of apt or dnf in a folder that is removed at the end.
#
# So a plan can read the repositories and change nothing. The lists start as a copy of the host's, so only what is new is fetched.
# Reads: package_manager
# Sets: list_options private_lists sign_of_life
. Access/Packages/package-queries.sh
make_private_lists() {
    local cache
    private_lists=$(mktemp -d -p /var/tmp) && chmod 755 "$private_lists" || exit 1
    # A fact that is silent for a minute counts as failed, but a slow mirror takes longer. This loop ends when the folder is removed.
    (
        seconds=0
        while [ -d "$private_lists" ] && [ "$seconds" -lt 840 ]; do
            sleep 1 2>/dev/null
            seconds=$((seconds + 1))
            [ $((seconds % 20)) != 0 ] || printf ' ' >&2
        done
    ) >/dev/null &
    sign_of_life=$!
    trap 'kill "$sign_of_life" 2>/dev/null; rm -rf "$private_lists"' EXIT
    list_options=
    if [ "$package_manager" = apt-get ]; then
        cp -a /var/lib/apt/lists/. "$private_lists"
        mkdir -p "$private_lists/partial"
        list_options="-o Dir::State::lists=$private_lists -o Dir::Cache::pkgcache=$private_lists/cache -o Dir::Cache::srcpkgcache="
    elif [ "$package_manager" = dnf ]; then
        if is_dnf5; then cache=/var/cache/libdnf5; else cache=/var/cache/dnf; fi
        [ ! -d "$cache" ] || cp -a "$cache/." "$private_lists"
        rm -f "$private_lists"/*.pid
        # `-y` accepts the key of a repository's index into that folder; it installs nothing.
        list_options="-y --setopt=cachedir=$private_lists"
    fi
}
