# Defines `add_key KEYRING ADDRESS`, which puts the key of an apt repository before the keys that the keyring had at the start.
# If it cannot, it sets `why`, and fails. The caller has `put_repository_file`, and a folder `work` for temporary files.
#
# The old keys stay, since other repositories may use them. gpgv takes the first copy of a key, so the new one comes first.
# Reads: file id package_manager source_options work
# Sets: https_proxy is_read said why
. Access/Packages/download.sh

# URL FILE. With plain HTTP, an attacker on the network could choose who signs the packages of all nodes. So a key is never fetched over
# HTTP, not even after a redirect.
fetch_key() {
    local proxy log
    case $1 in https:* | file:*) ;; *) echo 'plain HTTP is not trusted with a key'; return 1 ;; esac
    proxy=$(apt-config dump --format '%v%n' Acquire::https::Proxy 2>/dev/null | head -n 1)
    case $proxy in http*) https_proxy=${https_proxy:-$proxy}; export https_proxy ;; esac
    if command -v curl >/dev/null 2>&1; then
        download -fsSL --proto =https,file --proto-redir =https --max-time 60 --retry 2 -o "$2" "$1"
    else
        log=$(wget -S -T 60 -t 2 -O "$2" "$1" 2>&1) || { printf '%s\n' "$log"; return 1; }
        ! printf '%s\n' "$log" | grep -i '^ *location: *http:'
    fi
}

# KEYRING: brings the fetched key into that file's format.
unpack_key() {
    case $1 in
    *.asc) grep -q 'BEGIN PGP PUBLIC KEY' "$work/key" && awk 1 "$work/key" >"$work/ring" ;;
    *) gpg --homedir "$work" --batch --yes --quiet --dearmor -o "$work/ring" "$work/key" 2>/dev/null && [ -s "$work/ring" ] ;;
    esac
}

add_key() {
    local from answer
    from=${2%/}/Release.key
    [ -e "$work/before" ] || cat -- "$1" >"$work/before" 2>/dev/null
    if ! answer=$(fetch_key "$from" "$work/key" 2>&1); then
        why="the key $from cannot be fetched: $(printf '%s\n' "$answer" | tail -n 1)"
    elif unpack_key "$1"; then
        cat "$work/before" >>"$work/ring" && put_repository_file "$1" <"$work/ring"
        return
    elif command -v gpg >/dev/null 2>&1; then
        why="$from is not a key"
    else
        why="gpg is needed to unpack the key $from, and is not installed"
    fi
    return 1
}

# Refreshes the lists of the entry in `$file`. Leaves the package manager's output in `said`.
read_lists() { is_read=; said=$(refresh_entry "$file" "$id" "$source_options" 2>&1) && is_read=yes; }
why_unread() {
    printf '%s\n' "$said" | grep -m 1 -E '^E:|^Error:|Status code|Curl error|metadata not found' ||
        printf '%s\n' "$said" | grep -m 1 -E '[Ee]rror|^Failed'
}

is_key_refused() { [ "$package_manager" = apt-get ] && [ "$1" != - ] && printf '%s\n' "$said" | grep -Eqi 'KEYSIG|PUBKEY|signature|signed'; }

# KEYRING ADDRESS MINOR. Only for a keyring that apt has refused: pkgs.k8s.io signs all minors with one key, and its old minors
# serve copies that have expired. For the same reason, the later minors are tried after this one.
renew_key() {
    local candidate later
    candidate=$2
    for later in 1 2 3 4 5 6 7 8 9; do
        add_key "$1" "$candidate" || return 1
        ! read_lists || return 0
        candidate=$(of_minor "$2" $(($3 + later)))
        [ "$candidate" != "$2" ] || return 1
    done
    return 1
}
