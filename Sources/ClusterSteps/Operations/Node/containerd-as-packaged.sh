# Defines `containerd_config`, containerd's file, and `is_as_packaged`: whether no operator has changed it.
#
# Packages of containerd come with CRI turned off, or without systemd's cgroups.
# Sets: containerd_config
. Basics/packaged-file.sh
containerd_config=/etc/containerd/config.toml
is_as_packaged() {
    local settings
    settings=$(grep -Evs '^[[:space:]]*(#|$)' "$containerd_config")
    case $settings in '' | 'disabled_plugins = ["cri"]') return 0 ;; esac
    is_packaged_file "$containerd_config" containerd containerd.io
}
