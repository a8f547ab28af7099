# shellcheck shell=bash
# Like Fedora, and the RHEL to come: `dnf` is dnf 5.
ln -sf dnf5 /usr/bin/dnf
