# Read-only: the fact `kubernetes.repository-offer`, parsed by RepositoryOffer. $1 a minor, $2 an address in place of the host's own.
#
# The package manager reads the entry that `package.repository` would write, with its own proxy, credentials and variables. The entry,
# its keyring and the lists are in a private folder.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Packages/listed-versions.sh
. Access/Packages/package-manager.sh
. Access/Packages/use-minor.sh
set_up_packages

minor=$1; given=$2
private=$(mktemp -d -p /var/tmp) && chmod 755 "$private" || exit 1
trap 'rm -rf "$private"' EXIT
(umask 022; mkdir -p "$private/entry" "$private/lists/partial") || exit 1
export LC_ALL=C
# A fact that is silent for a minute counts as failed.
time_limit='timeout 40'
case $package_manager in
apt-get)
    # The hooks of an update write to the host.
    printf '%s\n' '#clear APT::Update;' "Dir::State::lists \"$private/lists\";" 'Dir::Cache::pkgcache "";' \
        'Dir::Cache::srcpkgcache "";' 'Acquire::Retries "1";' 'Acquire::http::Timeout "8";' >"$private/apt.conf"
    # With no list of architectures, apt starts dpkg six times to get one. It adds the host's own to any list.
    echo 'APT::Architectures { ""; };' >>"$private/apt.conf"
    source_options="-c $private/apt.conf" ;;
dnf) source_options="--setopt=cachedir=$private/lists --setopt=timeout=8" ;;
zypper) source_options="--cache-dir $private/lists --no-gpg-checks" ;;
esac

# The host has no key for it yet, and nothing is installed from these lists.
use_new_entry() {
    local copy
    if [ "$package_manager" = apt-get ]; then
        copy=$private/entry/new.list
        printf 'deb [trusted=yes] %s /\n' "${given:-https://pkgs.k8s.io/core:/stable:/v1.$minor/deb/}" >"$copy"
    else
        copy=$private/entry/new.repo
        printf '[kubernetes]\nname=Kubernetes\nbaseurl=%s\n' "${given:-https://pkgs.k8s.io/core:/stable:/v1.$minor/rpm/}" >"$copy"
    fi
    use_copy "$copy"
    refresh_entry "$copy" kubernetes "$source_options" >&2
}

best=$(nearest_entry "$minor")
if [ -n "$best" ]; then use_entry "$private/entry" "$minor" "$given" $best; else use_new_entry; fi 2>"$private/said"
code=$?
[ "$code" = 0 ] || said=$(cat "$private/said")
echo '[versions]'
[ "$code" != 0 ] || with_lines "$(offered_versions kubeadm 2>/dev/null)" print_versions
echo '[absent]'
[ "$code" = 0 ] || ! printf '%s\n' "$said" | grep -Eq " 404 |File not found|Couldn't (open|read a) file" || echo yes
echo '[problem]'
[ "$code" = 0 ] || why_unread
echo '[end]'
