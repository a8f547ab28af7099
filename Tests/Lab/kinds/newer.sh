# shellcheck shell=bash
# containerd 2, HAProxy 3 and keepalived 2.3, installed and as packaged.
apt-get -q update
apt-get -qy -t unstable install containerd runc haproxy keepalived
systemctl disable containerd haproxy keepalived
