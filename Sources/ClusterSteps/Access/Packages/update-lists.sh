# Defines `update_lists [OPTION…]` for apt. A repository that cannot be read is an error: old lists would hide what is new.
#
# Kubernetes' own repository is the exception. No caller installs from it, and the hosts' copy of its key expires every two years.
. Basics/shell-basics.sh
of_kubernetes='core:?/(stable|prerelease):?/v1[.]|apt[.]kubernetes[.]io|packages[.]cloud[.]google[.]com/apt.*kubernetes'
update_lists() {
    said=$(LC_ALL=C apt-get "$@" -q -o APT::Update::Error-Mode=any update 2>&1) && return 0
    # After one unsigned repository, apt names the others that have failed only in its progress lines, which begin with `Err:`.
    errors=$(
        printf '%s\n' "$said" | grep '^E:' | grep -v '^E: Some index files failed'
        printf '%s\n' "$said" | grep '^Err:'
    )
    [ -n "$errors" ] || fail "apt-get update failed: $(printf '%s\n' "$said" | tail -n 1)"
    error=$(printf '%s\n' "$errors" | grep -Ev "$of_kubernetes" | head -n 1)
    [ -n "$error" ] || return 0
    # apt names the cause of a bad signature only in a warning.
    cause=$(printf '%s\n' "$said" | grep -Ev "$of_kubernetes" | grep -m 1 -E '^[WE]: .*(KEYSIG|PUBKEY|[Ss]igning key|Missing key)')
    [ -n "$cause" ] || fail "apt-get update: $error"
    fail "apt-get update: ${cause#[WE]: }; fetch the key of that repository again, or disable the repository in /etc/apt/sources.list.d"
}
