# For scripts that change the entry of Kubernetes' package repository and its key, and roll that back.
#
#   open_repository_change RUN    comes first
#   put_repository_file FILE      replaces the file with standard input
#   restore_repository            puts back every file that is still as the run wrote it
. Access/Packages/package-manager.sh
. Access/Packages/repository-entries.sh
. Basics/staged-files.sh

put_repository_file() { stage "$1" 644 && put_staged "$1" || fail "$1 cannot be written"; }
restore_repository() {
    staged_paths | while IFS= read -r path; do
        if is_edited "$path"; then
            echo "$path was changed in the meantime, and stays as it is" >&2
        else
            put_back "$path" || fail "$path cannot be put back"
        fi
    done || exit 1
}

open_repository_change() {
    local earlier path copy
    open_change "$1.repository"
    earlier=/var/lib/rollbook-host/repository/$1
    # Converts format 1, which has a digest in place of the new file.
    if [ -e "$earlier/files" ]; then
        while IFS= read -r path; do
            copy=$earlier/$(printf '%s' "$path" | tr / _)
            [ -e "$copy.written" ] || continue
            record_old "$path" "$copy" "$(cat "$copy.written")" || exit 1
            # Only the name of the staged file matters to a rollback, and `put_repository_file` replaces its content.
            echo converted | stage "$path" 644 || exit 1
        done <"$earlier/files" || exit 1
        rm -f -- "$earlier/files" && rm -rf -- "$earlier" || exit 1
    fi
}
