# Defines `update_lists [OPTION…]` for apt. A repository that cannot be read is an error: old lists would hide what is new.
#
# Kubernetes' own repository is the exception. No caller installs from it, and the hosts' copy of its key expires every two years.
# Reads: minor_awk
# Sets: of_kubernetes
. Access/Packages/repository-entries.sh
. Basics/shell-basics.sh
of_kubernetes='core:?/(stable|prerelease):?/v1[.]|apt[.]kubernetes[.]io|packages[.]cloud[.]google[.]com/apt.*kubernetes'
# Prints the server and path of each of its mirrors. Without a minor version in the path, other repositories may share that address.
mirrors_of_kubernetes() {
    entries_among '' | awk "$minor_awk"'minor($2) != "-" { sub(/^[a-z+]*:\/*([^\/]*@)?/, "", $2); sub(/\/*$/, "", $2); print $2 }'
}
# Leaves out the lines about Kubernetes' repository.
about_others() {
    grep -Ev "$of_kubernetes" | if [ -n "$mirrors" ]; then grep -Fv -e "$mirrors"; else cat; fi
}
# shellcheck disable=SC2120 # most callers have no options
update_lists() {
    local said errors mirrors error cause
    said=$(LC_ALL=C apt-get "$@" -q -o APT::Update::Error-Mode=any update 2>&1) && return 0
    # After one unsigned repository, apt names the others that have failed only in its progress lines, which begin with `Err:`.
    errors=$(
        printf '%s\n' "$said" | grep '^E:' | grep -v '^E: Some index files failed'
        printf '%s\n' "$said" | grep '^Err:'
    )
    [ -n "$errors" ] || fail "apt-get update failed: $(printf '%s\n' "$said" | tail -n 1)"
    mirrors=$(mirrors_of_kubernetes)
    error=$(printf '%s\n' "$errors" | about_others | head -n 1)
    [ -n "$error" ] || return 0
    # apt names the cause of a bad signature only in a warning.
    cause=$(printf '%s\n' "$said" | about_others | grep -m 1 -E '^[WE]: .*(KEYSIG|PUBKEY|[Ss]igning key|Missing key)')
    [ -n "$cause" ] || fail "apt-get update: $error"
    fail "apt-get update: ${cause#[WE]: }; fetch the key of that repository again, or disable the repository in /etc/apt/sources.list.d"
}
