# shellcheck shell=sh
# On a node: what works with containerd 1.x and not with 2.x. $1 is lost-setting, no-start, no-pod, crashing, reboot or undo.
config=/etc/containerd/config.toml
drop_in=/etc/systemd/system/containerd.service.d/only-old.conf
case $1 in
lost-setting)
    cp -p "$config" "$config.kept"
    cat >>"$config" <<'TOML'
  [plugins."io.containerd.grpc.v1.cri".containerd]
    no_pivot = true
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v1"
TOML
    ;;
no-start)
    mkdir -p "${drop_in%/*}"
    printf '%s\n' '[Service]' 'ExecStartPre=/bin/sh -c "containerd --version | grep -q \" 1[.]\""' >"$drop_in"
    ;;
no-pod)
    # Only the test pod fails, so the way back meets pods that the new containerd has started.
    cat >/usr/local/sbin/runc <<'SCRIPT'
#!/bin/sh
if grep -qs rollbook-test config.json && containerd --version | grep -q ' 2[.]'; then exit 1; fi
exec /usr/sbin/runc "$@"
SCRIPT
    chmod +x /usr/local/sbin/runc
    ;;
crashing)
    cat >/usr/local/sbin/runc <<'SCRIPT'
#!/bin/sh
(sleep 5 && containerd --version | grep -q ' 2[.]' && pkill -KILL -x kube-proxy) >/dev/null 2>&1 &
exec /usr/sbin/runc "$@"
SCRIPT
    chmod +x /usr/local/sbin/runc
    ;;
reboot)
    # Once, between the first installation and the second.
    echo 'DPkg::Post-Invoke { "rm /etc/apt/apt.conf.d/reboot; systemctl --no-block reboot; sleep 60"; };' >/etc/apt/apt.conf.d/reboot
    ;;
undo)
    [ ! -e "$config.kept" ] || mv "$config.kept" "$config"
    rm -f "$drop_in" /usr/local/sbin/runc
    ;;
esac
systemctl daemon-reload
