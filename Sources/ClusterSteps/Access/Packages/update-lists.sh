# Defines `update_lists [OPTION…]` for apt. A repository that cannot be read is an error: old lists would hide what is new.
. Basics/shell-basics.sh
update_lists() {
    said=$(LC_ALL=C apt-get "$@" -qq -o APT::Update::Error-Mode=any update 2>&1) ||
        fail "apt-get update: $(printf '%s\n' "$said" | grep -m 1 '^E:')"
}
