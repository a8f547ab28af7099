# Keeps what a run has stored on this host for as long as that run can be resumed or abandoned (RemoteShell/Format.md, section 4).

# PATH: whether its last part begins with the id of such a run.
is_of_unfinished_run() (
    owning_run=
    { read -r _ owning_run _ </var/lib/rollbook-host/owner; } 2>/dev/null
    for unfinished in $owning_run /var/lib/rollbook-host/unfinished/*; do
        case ${1##*/} in "${unfinished##*/}"*) exit 0 ;; esac
    done
    exit 1
)
# Removes the paths on standard input, except for those of unfinished runs.
remove_if_finished() (
    while IFS= read -r expired; do
        is_of_unfinished_run "${expired%/}" || rm -rf -- "$expired"
    done
)
