# Follows names from file to file, then links; prints what is outermost, sorted.
# shellcheck disable=SC2154 # uses variables of the script that includes it

# PATH…: prints where each one really is, and the links on its way.
lead() {
    for start; do follow "$start"; done | while IFS= read -r p; do
        if usable "$p" && [ -e "$p" ]; then printf '%s\n' "$p"; fi
    done
}
outer() { LC_ALL=C sort -u | awk 'NF { for (k in kept) if (index($0, k "/") == 1) next; kept[$0]; print }'; }
# PATH…: prints the links below them. A path that is a link itself has been followed already.
links_below() { find "$@" -mindepth 1 -type l; }
# PATH…: sets `edge` to those that `all` does not cover yet, and adds them to it, or to `large`.
add_targets() {
    edge=
    for target; do
        ! with_lines "$all" is_covered "$target" || continue
        if [ -L "$target" ] || small "$target" 64; then edge=$edge$eol$target; else large=$large$eol$target; fi
    done
    all=$all$eol$edge
}
# PATH FOLDER…
is_covered() {
    inner=$1
    shift
    for folder; do case $inner/ in "$folder"/*) return 0 ;; esac; done
    return 1
}
# WORD PATH…
say() {
    word=$1
    shift
    for path; do printf '%s %s\n' "$word" "$path"; done
}
# PATH…
sizes() {
    [ $# -gt 0 ] || return 0
    set -- "$@" \( -false
    set -f; for g in $left; do set -- "$@" -o -path "$g"; done; set +f
    find "$@" \) -prune -o -type f -printf '%s\n'
}

found=$(roots); named=; missing=
for _ in 1 2 3 4 5; do
    with_lines "$found" judge
    [ -n "$unread" ] || break
    found=$(with_lines "$unread" names | sort -u)
done
all=$(with_lines "$named" lead | outer); edge=$all; large=
for _ in 1 2 3 4 5; do
    [ -n "$edge" ] || break
    links=$(with_lines "$edge" links_below)
    [ -n "$links" ] || break
    with_lines "$(with_lines "$links" lead | sort -u)" add_targets
done
all=$(printf '%s\n' "$all" | outer)
for p in $required; do [ -e "$p" ] || missing=$missing$eol$p; done
with_lines "$all" say path
{ with_lines "$large" say large; with_lines "$missing" say missing; } | sort -u
with_lines "$all" sizes | awk '{ bytes += $1; files += 1 } END { printf "size %d %d\n", bytes, files }'
