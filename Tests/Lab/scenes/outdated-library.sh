# shellcheck shell=sh
# On a host with needrestart: the C library is replaced by a copy, as by an update. Fails unless needrestart then wants to restart cron.
library=$(readlink -f /usr/lib/*-linux-gnu/libc.so.6)
cp -p "$library" "$library.new"
mv "$library.new" "$library"
needrestart -b -r l | grep -x 'NEEDRESTART-SVC: cron.service'
