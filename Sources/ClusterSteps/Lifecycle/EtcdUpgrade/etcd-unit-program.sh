# Read-only: the fact `etcd.unit-program`, parsed by EtcdUnitProgram. $1 is a folder of new binaries, or empty.
. Components/Etcd/etcd-program.sh
. Components/Etcd/installed-etcd.sh
find_etcd_installation "$1"
shift

program=$(unit_program)
printf '[path]\n%s\n[version]\n' "$program"
version_of_unit
echo '[package]'
for file in "$program" "${program%/*}/etcdctl" "${program%/*}/etcdutl"; do
    owner=$(dpkg-query --search "$file" 2>/dev/null || rpm --query --file "$file" 2>/dev/null) || continue
    echo "${owner%%:*}"
    break
done
echo '[flags]'
printf '%s\n' "$etcd_settings" | grep -E '^(experimental-|proxy|enable-v2|discovery|v2-deprecation|feature-gates)'
echo '[arguments]'
printf '%s\n' "$etcd_arguments" | sed -n 's/^--*\([a-z0-9-]*\).*/\1/p'
echo '[offered]'
if [ -n "$1" ]; then
    echo "etcd=$(version_of "$1/etcd" --version)"
    echo "etcdctl=$(version_of "$1/etcdctl" version)"
    echo "etcdutl=$(version_of "$1/etcdutl" version)"
fi
echo '[end]'
