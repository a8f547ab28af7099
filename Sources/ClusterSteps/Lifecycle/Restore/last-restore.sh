# Read-only: the fact `etcd.last-restore`, parsed by LastRestore.
echo '[clock]'
date +%s
echo '[revision]'
head -n 1 /var/lib/rollbook-host/restored-revision 2>/dev/null
echo
echo '[end]'
