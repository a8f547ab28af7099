# Defines `print_collectable_files ROOTS REQUIRED`, which follows names from file to file, then links, and prints what is outermost.
#
# ROOTS are lines as in named-files-names.sh. REQUIRED are paths between blanks, whose absence is reported.
# Reads: left_out unread
# Sets: all edge followed large missing named whole_folders
. Operations/Backup/collectable-files-common.sh

# PATH…: sets `followed` to where each one really is, and the links on its way.
lead() {
    local start
    followed=; for start; do follow "$start"; done
}
# PATH…, the lines of `all`: keeps those that are not below another one, each once.
keep_outermost() {
    local listed path above
    listed=$eol$all$eol
    all=
    for path; do
        case $all$eol in *"$eol$path$eol"*) continue ;; esac
        above=${path%/*}
        while [ -n "$above" ]; do
            case $listed in *"$eol$above$eol"*) continue 2 ;; esac
            above=${above%/*}
        done
        all=$all$eol$path
    done
}
# PATH…: prints the links below them. A path that is a link itself has been followed already.
links_below() { find "$@" -mindepth 1 -type l; }
# PATH…: sets `edge` to those that `all` does not cover yet, and adds them to it, or to `large`.
add_targets() {
    local target
    edge=
    for target; do
        ! with_lines "$all" is_covered "$target" || continue
        if [ -L "$target" ] || small "$target" 64; then edge=$edge$eol$target; else large=$large$eol$target; fi
    done
    all=$all$eol$edge
}
# PATH FOLDER…
is_covered() {
    local inner folder
    inner=$1
    shift
    for folder; do case $inner/ in "$folder"/*) return 0 ;; esac; done
    return 1
}
# PATH…
sizes() {
    local pattern
    [ $# -gt 0 ] || return 0
    set -- "$@" \( -false
    set -f
    for pattern in $left_out; do set -- "$@" -o -path "$pattern"; done
    set +f
    find "$@" \) -prune -o -type f -printf '%s\n'
}

print_collectable_files() {
    local found edge links path bytes files size
    found=$1
    named=
    whole_folders=$eol
    missing=
    for _ in 1 2 3 4 5; do
        with_lines "$found" judge
        [ -n "$unread" ] || break
        found=$(with_lines "$unread" names)
    done
    with_lines "$named" lead
    all=$followed
    with_lines "$all" keep_outermost
    edge=$all
    large=
    for _ in 1 2 3 4 5; do
        [ -n "$edge" ] || break
        links=$(with_lines "$edge" links_below)
        [ -n "$links" ] || break
        with_lines "$links" lead
        with_lines "$followed" add_targets
    done
    with_lines "$all" keep_outermost
    for path in $2; do [ -e "$path" ] || missing=$missing$eol$path; done
    with_lines "$all" prefixed 'path '
    with_lines "$large" prefixed 'large '
    with_lines "$missing" prefixed 'missing '
    bytes=0
    files=0
    for size in $(with_lines "$all" sizes); do bytes=$((bytes + size)); files=$((files + 1)); done
    echo "size $bytes $files"
}
