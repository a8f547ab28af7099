# Defines `work`, a folder that is removed at the end. With apt, the arguments become the options that keep its lists there,
# so that a plan can read the repositories and change nothing.
# shellcheck disable=SC2154 # the including script sets `pm`
work=$(mktemp -d -p /var/tmp) && chmod 755 "$work" || exit 1
trap 'rm -rf "$work"' EXIT
if [ "$pm" = apt-get ]; then
    cp -a /var/lib/apt/lists/. "$work"
    mkdir -p "$work/partial"
    set -- -o "Dir::State::lists=$work" -o "Dir::Cache::pkgcache=$work/cache" -o Dir::Cache::srcpkgcache=
fi
