# Read-only: the fact `kubernetes.stored-binaries`, parsed by StoredBinaries.
. Access/Packages/binary-store.sh

echo '[machine]'
uname -m
echo '[stored]'
for file in "$fetched"/*/kube* "$replaced"/*/kube*; do
    [ ! -f "$file" ] || echo "$(basename "${file%/*}") ${file##*/}"
done
echo '[end]'
