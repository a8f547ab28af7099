# Follows names from file to file, then links; prints what is outermost, sorted.
# shellcheck disable=SC2046 # lists are split into words on purpose
# shellcheck disable=SC2154 # uses variables of the script that includes it
lead() { while IFS= read -r l; do follow "$l"; done | sort -u | while IFS= read -r p; do
    if usable "$p" && [ -e "$p" ]; then printf '%s\n' "$p"; fi; done; }
part() { printf '%s\n' "$found" | sed -n "s/^$1 //p"; }
outer() { LC_ALL=C sort -u | awk 'NF { for (k in kept) if (index($0, k "/") == 1) next; kept[$0]; print }'; }
found=$(roots); named=; missing=; nl='
'
for _ in 1 2 3 4 5; do
    found=$(printf '%s\n' "$found" | judge)
    named=$named$nl$(part path); missing=$missing$nl$(part missing)
    set -f; IFS=$nl; set -- $(part read | sort -u); unset IFS; set +f
    [ $# -gt 0 ] || break
    found=$(names "$@" | sort -u)
done
all=$(printf '%s\n' "$named" | grep . | lead | outer); edge=$all; large=
for _ in 1 2 3 4 5; do
    found=$(printf '%s\n' "$edge" \
        | while IFS= read -r p; do [ -z "$p" ] || [ -L "$p" ] || find "$p" -type l; done | lead \
        | { printf '%s\n' "$all" -; cat; } \
        | awk '$0 == "-" { new = 1; next } !new { kept[$0]; next }
            { for (k in kept) if (index($0 "/", k "/") == 1) next; print }' \
        | while IFS= read -r p; do
            if [ -L "$p" ] || small "$p" 64; then printf 'path %s\n' "$p"; else printf 'large %s\n' "$p"; fi
        done)
    edge=$(part path); large=$large$nl$(part large); all=$all$nl$edge
    [ -n "$edge" ] || break
done
all=$(printf '%s\n' "$all" | outer)
say() { printf '%s\n' "$2" | sort -u | sed -n "s/^./$1 &/p"; }
say path "$all"; say large "$large"
for p in $required; do [ -e "$p" ] || missing=$missing$nl$p; done; say missing "$missing"
set -f; set --; for g in $left; do set -- "$@" -o -path "$g"; done; shift; set +f
printf '%s\n' "$all" | while IFS= read -r p; do
    [ -z "$p" ] || find "$p" \( "$@" \) -prune -o -type f -printf '%s\n'
done | awk '{ bytes += $1; files += 1 } END { printf "size %d %d\n", bytes, files }'
