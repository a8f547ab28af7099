# Read-only: the fact `etcd.unit-program`, parsed by EtcdUnitProgram. $1 is a folder of new binaries, or empty.
# shellcheck disable=SC2154 # etcd-access.sh sets `args` and `told`
. Basics/time-limit.sh
. Components/Etcd/installed-etcd.sh

version_of() { limited 10 "$@" 2>/dev/null | grep -Eo '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1; }
program=$(printf '%s\n' "$args" | head -n 1)
printf '[path]\n%s\n[version]\n' "$program"
if [ "${program##*/}" = etcd ] && head -c 4 -- "$program" 2>/dev/null | grep -q ELF; then version_of "$program" --version; fi
echo '[package]'
for file in "$program" "${program%/*}/etcdctl" "${program%/*}/etcdutl"; do
    owner=$(dpkg-query --search "$file" 2>/dev/null || rpm --query --file "$file" 2>/dev/null) || continue
    echo "${owner%%:*}"
    break
done
echo '[flags]'
printf '%s\n' "$told" | grep -E '^(experimental-|proxy|enable-v2|discovery|v2-deprecation|feature-gates)'
echo '[arguments]'
printf '%s\n' "$args" | sed -n 's/^--*\([a-z0-9-]*\).*/\1/p'
echo '[offered]'
if [ -n "$1" ]; then
    echo "etcd=$(version_of "$1/etcd" --version)"
    echo "etcdctl=$(version_of "$1/etcdctl" version)"
    echo "etcdutl=$(version_of "$1/etcdutl" version)"
fi
echo '[end]'
