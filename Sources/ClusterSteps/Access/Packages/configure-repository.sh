# $1 minor, $2 version, $3 address, empty for the one there is.
# shellcheck disable=SC2046 # lists are split into words on purpose
. Access/Packages/repository-files.sh
. Access/Packages/repository-key.sh
set_up_packages
open_repository_change "$1"
shift

minor=$1; version=$2; given=$3; kind=deb; [ "$package_manager" = apt-get ] || kind=rpm
set -- $(nearest_entry "$minor"); file=$1; old=$2; key=$4; id=$5; suite=$6
new_suite=$(of_minor "$suite" "$minor")
if [ -n "$file" ]; then new=${given:-$(of_minor "$old" "$minor")}
else new=${given:-https://pkgs.k8s.io/core:/stable:/v1.$minor/$kind/}; id=kubernetes; fi
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
why=
if [ "$package_manager" = apt-get ]; then
    [ -n "$file" ] || key="/etc/apt/keyrings/kubernetes-apt-keyring.gpg"
    [ "$key" = - ] || [ -s "$key" ] || add_key "$key" "$new" || fail "$why; put it at $key by hand"
fi
if [ -n "$file" ]; then
    if [ "$old $suite" != "$new $new_suite" ]; then
        text=$(with_changed_entry "$file" "$old" "$new" "$suite" "$new_suite"; echo .)
        printf '%s' "${text%.}" | put_repository_file "$file" || exit 1
    fi
elif [ "$package_manager" = apt-get ]; then
    file="/etc/apt/sources.list.d/kubernetes.list"
    printf 'deb [signed-by=%s] %s /\n' "$key" "$new" | put_repository_file "$file" || exit 1
else
    if [ "$package_manager" = dnf ]; then file="/etc/yum.repos.d/kubernetes.repo"; else file="/etc/zypp/repos.d/kubernetes.repo"; fi
    { printf '[kubernetes]\nname=Kubernetes\nbaseurl=%s\nenabled=1\ngpgcheck=1\n' "$new"
        # Without this line, the key has to be one that rpm has imported.
        case $new in https:* | file:*) printf 'gpgkey=%s/repodata/repomd.xml.key\n' "${new%/}" ;; esac
        printf 'exclude=kubelet kubeadm kubectl cri-tools kubernetes-cni\n'; } | put_repository_file "$file" || exit 1
fi
whole=$file
back() { restore_repository; refresh_entry "$whole" "$id" >/dev/null 2>&1; fail "$1"; }
# Another repository in the same file may be unreadable, which is no obstacle.
if [ "$package_manager" = apt-get ]; then
    file=$work/${whole##*/}
    changed_entry_alone "$whole" "$new" "$new" "$new_suite" "$new_suite" >"$file"
fi
if ! read_lists; then
    problem="the repository $new cannot be read: $(why_unread)"
    [ -n "$old$given" ] || problem="$problem; if you use a mirror of it, add that to the host's repositories"
    is_key_refused "$key" || back "$problem"
    renew_key "$key" "$new" "$minor" || back "$problem; no key that it offers is valid${why:+ ($why)}; put a valid one at $key by hand"
fi
[ -n "$(exact_version kubeadm "$version")" ] || back "the repository $new has no kubeadm $version"
