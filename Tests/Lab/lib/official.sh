# shellcheck shell=bash
# The official release binaries, each checked against the SHA-256 sum that is published beside it.

readonly KUBERNETES_URL=${ROLLBOOK_LAB_KUBERNETES_URL:-https://dl.k8s.io/release}
readonly COREDNS_URL=${ROLLBOOK_LAB_COREDNS_URL:-https://github.com/coredns/coredns/releases/download}

download() { # URL FILE
    local error
    error=$(with_deadline curl --fail --silent --show-error --location --proto-redir =https \
        --connect-timeout 20 --retry 2 --output "$2" "$1" 2>&1) ||
        fail "a download failed: ${error##*$'\n'}" "$1" \
            "repeat the command, or give the programs: lab up --kubernetes FOLDER"
}

download_checked() { # URL FILE
    local published actual
    download "$1.sha256" "$2"
    published=$(head -c 64 "$2") # a name may follow
    download "$1" "$2"
    actual=$(sha256sum <"$2" | cut -d' ' -f1)
    [[ $actual == "$published" ]] ||
        fail "a download does not match its published sum: it has $actual, not $published" "$1" \
            "repeat the command; if the sums differ again, do not trust this server or the way to it"
}

official_version() { # LABEL, such as stable or stable-1.33
    local version
    begin_download
    download "$KUBERNETES_URL/$1.txt" "$LAB_DOWNLOAD/version"
    version=$(head -c 64 "$LAB_DOWNLOAD/version")
    [[ $version =~ ^v[0-9]+\.[0-9]+\.[0-9]+$ ]] || fail "the answer is no version: ${version@Q}" \
        "$KUBERNETES_URL/$1.txt" "check ROLLBOOK_LAB_KUBERNETES_URL and this machine's proxy"
    printf '%s\n' "${version#v}"
}

official_versions() {
    local newest major minor back
    newest=$(official_version stable) || exit 1
    IFS=. read -r major minor _ <<<"$newest"
    for ((back = LAB_MINORS - 1; back > 0; back--)); do
        official_version "stable-$major.$((minor - back))"
    done
    printf '%s\n' "$newest"
}

official_kubernetes() { # VERSION DIRECTORY
    local program
    for program in "${KUBERNETES_PROGRAMS[@]}"; do
        download_checked "$KUBERNETES_URL/v$1/bin/linux/$(dpkg --print-architecture)/$program" "$2/$program"
    done
}

official_coredns() { # VERSION DIRECTORY
    download_checked "$COREDNS_URL/v$1/coredns_$1_linux_$(dpkg --print-architecture).tgz" "$2/archive"
    tar --extract --gzip --no-same-owner --file "$2/archive" --directory "$2" coredns
    rm "$2/archive"
}
