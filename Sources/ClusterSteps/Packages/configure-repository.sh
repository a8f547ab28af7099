# $1 minor, $2 version, $3 address, empty for the one there is.
# shellcheck disable=SC2046 # lists are split into words on purpose
. Packages/repository-files.sh

minor=$1; version=$2; given=$3; kind=deb; [ "$pm" = apt-get ] || kind=rpm
set -- $(choose "$minor"); file=$1; old=$2; key=$4; id=$5
if [ -n "$file" ]; then new=${given:-$(of_minor "$old" "$minor")}
else new=${given:-https://pkgs.k8s.io/core:/stable:/v1.$minor/$kind/}; id=kubernetes; fi
proxy=$(apt-config dump --format '%v%n' Acquire::https::Proxy 2>/dev/null | head -n 1)
why=
# Whoever sits on the way of plain HTTP would choose who signs the packages of all nodes: no key comes that way, nor after a
# redirection to it. apt checks what the repository holds with the key there is.
fetch() {
    case $1 in https:* | file:*) ;; *) echo 'plain HTTP is not trusted with a key'; return 1 ;; esac
    case $proxy in http*) https_proxy=${https_proxy:-$proxy}; export https_proxy ;; esac
    if command -v curl >/dev/null 2>&1; then
        curl -fsSL --proto =https,file --proto-redir =https --max-time 60 --retry 2 -o "$2" "$1"
    else
        log=$(wget -S -T 60 -t 2 -O "$2" "$1" 2>&1) || { printf '%s\n' "$log"; return 1; }
        ! printf '%s\n' "$log" | grep -i '^ *location: *http:'
    fi
}
if [ "$pm" = apt-get ]; then
    [ -n "$file" ] || key="/etc/apt/keyrings/kubernetes-apt-keyring.gpg"
    if [ "$key" != - ]; then
        work=$(mktemp -d) || exit 1
        unpack() {
            case $key in
            *.asc) grep -q 'BEGIN PGP PUBLIC KEY' "$work/key" && cp "$work/key" "$work/ring" ;;
            *) gpg --homedir "$work" --batch --yes --quiet --dearmor -o "$work/ring" "$work/key" 2>/dev/null && [ -s "$work/ring" ] ;;
            esac
        }
        from=${new%/}/Release.key
        if ! said=$(fetch "$from" "$work/key" 2>&1); then why="the key $from cannot be fetched: $(printf '%s\n' "$said" | tail -n 1)"
        elif unpack; then put "$key" <"$work/ring"
        elif command -v gpg >/dev/null 2>&1; then why="$from is not a key"
        else why="gpg is needed to unpack the key $from, and is not installed"; fi
        if [ -n "$why" ]; then
            [ -s "$key" ] || { rm -rf "$work"; fail "$why; put it at $key by hand"; }
            echo "$why; $key stays"
        fi
        rm -rf "$work"
    fi
fi
if [ -n "$file" ]; then
    if [ "$old" != "$new" ]; then text=$(rewritten "$file" "$old" "$new"; echo .) && printf '%s' "${text%.}" | put "$file" || exit 1; fi
elif [ "$pm" = apt-get ]; then
    file="/etc/apt/sources.list.d/kubernetes.list"
    printf 'deb [signed-by=%s] %s /\n' "$key" "$new" | put "$file" || exit 1
else
    if [ "$pm" = dnf ]; then file="/etc/yum.repos.d/kubernetes.repo"; else file="/etc/zypp/repos.d/kubernetes.repo"; fi
    { printf '[kubernetes]\nname=Kubernetes\nbaseurl=%s\nenabled=1\ngpgcheck=1\n' "$new"
        # Without this line, the key has to be one that rpm has imported.
        case $new in https:* | file:*) printf 'gpgkey=%s/repodata/repomd.xml.key\n' "${new%/}" ;; esac
        printf 'exclude=kubelet kubeadm kubectl cri-tools kubernetes-cni\n'; } | put "$file" || exit 1
fi
back() { put_back; refresh "$file" "$id" >/dev/null 2>&1; fail "$1"; }
said=$(refresh "$file" "$id" 2>&1) || back "the repository $new cannot be read: $(printf '%s\n' "$said" | grep -E '^E:|[Ee]rror' | head -n 1)${why:+; $why, and $key stayed}"
[ -n "$(exact kubeadm "$version")" ] || back "the repository $new has no kubeadm $version"
