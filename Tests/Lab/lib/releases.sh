# shellcheck shell=bash
# A folder of Kubernetes' releases, vX.Y.Z/PROGRAM: which of them the lab uses, and how it fills a folder of its own.
#
# A source (lib/conda.sh, lib/official.sh) has two functions: SOURCE_versions prints the newest release of each of the
# newest minors, and SOURCE_kubernetes VERSION DIRECTORY puts the programs of one into the directory.

readonly KUBERNETES_PROGRAMS=(kubeadm kubelet kubectl kube-apiserver kube-controller-manager kube-scheduler kube-proxy)

versions_in() { # FOLDER PREFIX PROGRAM…: X.Y.Z of each FOLDER/PREFIXX.Y.Z that has all programs, the oldest first
    local directory version program
    for directory in "$1/$2"*; do
        version=${directory#"$1/$2"}
        [[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || continue
        for program in "${@:3}"; do
            [[ -x $directory/$program ]] || continue 2
        done
        printf '%s\n' "$version"
    done | sort -V
}

kubernetes_versions() { versions_in "$1" v "${KUBERNETES_PROGRAMS[@]}"; } # FOLDER

newest_minors() { cut -d. -f1,2 | sort -Vu | tail -n "$LAB_MINORS"; } # of the versions on stdin, the oldest first

used_versions() { # FOLDER: the one to install first, then those to upgrade to
    local minor
    for minor in $(kubernetes_versions "$1" | newest_minors); do
        kubernetes_versions "$1" | grep "^${minor/./\\.}\."
    done
}

expect_releases() { # FOLDER
    local directory program versions
    for directory in "$1"/v[0-9]*/; do
        [[ -d $directory ]] || continue
        for program in "${KUBERNETES_PROGRAMS[@]}"; do
            [[ -x $directory$program ]] || fail "a program of Kubernetes is missing or not executable" \
                "$directory$program" "add it, or let the lab get Kubernetes: lab up"
        done
    done
    mapfile -t versions < <(used_versions "$1")
    ((${#versions[@]} > 0)) || fail "the folder has no release of Kubernetes" "$1/vX.Y.Z/" \
        "fill it as Tests/Lab/README.md says, or let the lab get Kubernetes: lab up"
}

release_source() {
    if command -v micromamba >/dev/null; then printf 'conda\n'; else printf 'official\n'; fi
}

# Asks nobody while the cache has enough, so that a lab starts without a network, and on the same versions as before.
ensure_releases() {
    local source versions version
    [[ $LAB_MINORS =~ ^[1-9]$ ]] || fail "not a number of minor versions: $LAB_MINORS" ROLLBOOK_LAB_MINORS "set 1 to 9"
    (($(kubernetes_versions "$LAB_RELEASES" | newest_minors | wc -l) < LAB_MINORS)) || return 0
    mkdir -p "$LAB_RELEASES"
    source=$(release_source)
    versions=$("${source}_versions") || exit 1 # it said what failed
    for version in $versions; do
        ! kubernetes_versions "$LAB_RELEASES" | grep -xF "$version" >/dev/null || continue
        phase "Kubernetes $version fetched ($source)" fetch_release "$source" "$version"
    done
}

fetch_release() { # SOURCE VERSION
    begin_download
    "$1_kubernetes" "$2" "$LAB_DOWNLOAD"
    finish_download "$LAB_RELEASES/v$2"
}

begin_download() {
    rm -rf "$LAB_DOWNLOAD" # of one that was interrupted
    mkdir -p "$LAB_DOWNLOAD"
}

finish_download() { # TARGET: it appears whole or not at all
    chmod 0755 "$LAB_DOWNLOAD"/*
    sync "$LAB_DOWNLOAD"/*
    rm -rf "$1"
    mv -T "$LAB_DOWNLOAD" "$1"
}

# For tests that need a real kubeadm, and no cluster.
command_kubeadm() {
    if [[ ! -d $LAB_STATE && $LAB_KUBERNETES == "$LAB_RELEASES" ]]; then
        take_lock
        ensure_releases >&2
    fi
    expect_releases "$LAB_KUBERNETES"
    used_versions "$LAB_KUBERNETES" | while read -r version; do printf '%s\n' "$LAB_KUBERNETES/v$version"; done | paste -sd: -
}
