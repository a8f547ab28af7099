# shellcheck shell=bash
# Programs from conda-forge, through micromamba, which checks each package against the channel's sums.

# With a root of its own, so that the user's environments and package cache stay as they are.
run_micromamba() { # COMMAND ARGUMENT…
    local log=$LAB_CACHE/conda.log
    MAMBA_ROOT_PREFIX=$LAB_CACHE/conda.building \
        with_deadline micromamba "$@" 2>"$log" ||
        fail "micromamba $1 failed: $(tail -n1 "$log")" "$log" \
            "repeat the command, or give the programs: lab up --kubernetes FOLDER"
}

conda_forge() { run_micromamba "$@" --override-channels --channel conda-forge; } # COMMAND ARGUMENT…

conda_package_versions() { # PACKAGE: its releases, the oldest first
    local answer
    answer=$(conda_forge search --json "$1") || exit 1
    grep -oP '"version": *"\K[0-9]+\.[0-9]+\.[0-9]+(?=")' <<<"$answer" | sort -Vu ||
        fail "conda-forge has no $1 for this machine" "micromamba search $1" \
            "give the programs: lab up --kubernetes FOLDER"
}

conda_programs() { # DIRECTORY "PROGRAM…" PACKAGE…
    local program prefix=$LAB_CACHE/conda.building/programs
    rm -rf "$prefix"
    # The programs need the C library at most, which the hosts have.
    conda_forge create --yes --quiet --no-deps --prefix "$prefix" "${@:3}" >/dev/null
    for program in $2; do
        [[ -x $prefix/bin/$program ]] || fail "conda-forge's packages have no $program" "${*:3}" \
            "give the programs: lab up --kubernetes FOLDER"
        mv "$prefix/bin/$program" "$1/"
    done
    # micromamba lists every environment in the user's home until it removes it itself.
    run_micromamba env remove --yes --prefix "$prefix" >/dev/null
    rm -rf "$LAB_CACHE/conda.building"
}

conda_versions() {
    local all minor
    all=$(conda_package_versions kubernetes-server) || exit 1
    for minor in $(newest_minors <<<"$all"); do
        grep "^${minor/./\\.}\." <<<"$all" | tail -n1
    done
}

conda_kubernetes() { # VERSION DIRECTORY
    conda_programs "$2" "${KUBERNETES_PROGRAMS[*]}" kubernetes-{server,node,client}=="$1"
}
