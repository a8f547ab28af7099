# Asks etcd's programs for their versions. `unit_program` and `version_of_unit` follow `find_etcd_installation`.
# Reads: etcd_arguments
. Basics/time-limit.sh

# COMMAND…
version_of() { limited 10 "$@" 2>/dev/null | grep -Eo '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1; }
unit_program() { printf '%s\n' "$etcd_arguments" | head -n 1; }
# It prints nothing for a wrapper, which might start a container.
version_of_unit() {
    set -- "$(unit_program)"
    if [ "${1##*/}" = etcd ] && head -c 4 -- "$1" 2>/dev/null | grep -q ELF; then version_of "$1" --version; fi
}
