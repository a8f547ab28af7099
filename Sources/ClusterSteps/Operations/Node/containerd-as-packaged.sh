# Defines `config`, containerd's file, and `is_as_packaged`: whether no operator has changed it.
#
# Packages of containerd come with CRI turned off, or without systemd's cgroups.
. Basics/packaged-file.sh
config=/etc/containerd/config.toml
is_as_packaged() {
    settings=$(grep -Evs '^[[:space:]]*(#|$)' "$config")
    case $settings in '' | 'disabled_plugins = ["cri"]') return 0 ;; esac
    is_packaged_file "$config" containerd containerd.io
}
