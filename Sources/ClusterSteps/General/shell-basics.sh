# Defines `fail MESSAGE`, `within SECONDS COMMAND…`, which repeats a command until it succeeds, and `replace FILE [MODE]`.
#
# `replace` writes standard input to a file, durably and by a rename. An existing file keeps its owner and mode, and a link is followed.
# Empty input is taken for a failure earlier in the pipeline. The temporary name starts with a dot, so that the kubelet ignores it.
fail() { printf '%s\n' "$1" >&2; exit 1; }
within() {
  deadline=$(($(date +%s) + $1)); shift
  until "$@"; do [ "$(date +%s)" -lt "$deadline" ] || return 1; sleep 0.5; done
}
replace() (
  mkdir -p -- "${1%/*}" && file=$(readlink -f -- "$1") || exit 1
  new=${file%/*}/.rollbook-new.$$; umask 077; trap 'rm -f -- "$new"' EXIT
  cat >"$new" && [ -s "$new" ] || fail "cannot write $file"
  if [ -e "$file" ]; then chown --reference="$file" "$new" && chmod --reference="$file" "$new"; else chmod "${2:-600}" "$new"; fi &&
    sync "$new" && mv -fT -- "$new" "$file" && sync "${file%/*}"
)
