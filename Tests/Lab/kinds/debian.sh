# shellcheck shell=bash
# What all kinds start from: Debian 13, whose systemd no later installation may replace.
apt-mark hold systemd systemd-sysv
# As on a machine, logins get a session of their own.
apt-get -q update
apt-get -qy install libpam-systemd
