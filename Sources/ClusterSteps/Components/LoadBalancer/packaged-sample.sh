# Read-only: the fact `host.packaged-sample`, parsed by PackagedSample. $1 is keepalived's configuration.
. Basics/packaged-file.sh
echo '[packaged]'
if is_packaged_file "$1" keepalived; then echo yes; else echo no; fi
echo '[end]'
