# Packaging/build defines `tree`, the files as they are installed, and `number`, the version.

# The same tree must give the same bytes, so nothing changes the files and nothing of the build machine gets in.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _buildhost reproducible
%global _binary_payload w1.xzdio
%global _binary_filedigest_algorithm 8
%global source_date_epoch_from_changelog 0
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: rollbook
Version: %{number}
Release: 1
Summary: Operations runbooks for highly available Kubernetes clusters
License: Apache-2.0 AND BSD-3-Clause AND MIT AND Zlib
Recommends: age, bubblewrap, ca-certificates, /usr/bin/curl, socat, tzdata, util-linux, zstd
Suggests: bash-completion, rclone

%description
Rollbook checks the hosts of a cluster over SSH, shows a plan, executes
exactly that plan, and records every step in a durable journal. It takes and
verifies backups, repairs and restores etcd, and upgrades clusters node by node.

%install
cp -a %{tree}/. %{buildroot}

%files
/usr/bin/rollbook
/usr/lib/systemd/system/rollbook@.service
/usr/lib/systemd/system/rollbook@.timer
/usr/lib/systemd/system/rollbook@*.timer.d
/usr/share/bash-completion
/usr/share/fish
/usr/share/zsh
%doc /usr/share/doc/rollbook
%doc /usr/share/man/man1/rollbook*
/etc/rollbook

# Nothing is enabled: which runbook runs when is up to the operator.
%post
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true

# $1 is 0 for a removal, and 1 for an upgrade. The timers would start a program that no longer exists; a run in progress continues.
%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop 'rollbook@*.timer' || true
fi

%postun
[ "$1" = 0 ] || exit 0
rm -f /etc/systemd/system/timers.target.wants/rollbook@*.timer /var/lib/systemd/timers/stamp-rollbook@*.timer
for folder in /etc/rollbook /var/lib/rollbook; do
    if [ -n "$(find "$folder" ! -type d -print -quit 2>/dev/null)" ]; then
        echo "rollbook: $folder is kept, because it is not empty; delete it yourself if you no longer need it" >&2
    fi
done
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true
