# shellcheck shell=bash
# What the hosts share with this machine through its kernel: modules, and settings outside of network namespaces.

# All hosts count as one user. A systemd, a kubelet and each container take several, and Debian allows 128.
readonly LAB_INOTIFY_INSTANCES=1024
# The lab raises the first; the kubelets and the nodes' systemd set the others.
readonly SHARED_SETTINGS=(
    fs.inotify.max_user_instances
    vm.overcommit_memory vm.panic_on_oom kernel.panic kernel.panic_on_oops kernel.keys.root_max{keys,bytes}
    kernel.pid_max fs.{file-max,nr_open} fs.protected_{fifos,hardlinks,regular,symlinks}
)

has_loadable_modules() { [[ -e /proc/modules && -d /lib/modules/$(uname -r) ]]; }

# Asks for the feature itself: what is built into the kernel is in no list of modules.
kernel_has() { # MODULE
    case $1 in
    overlay) grep -qw overlay /proc/filesystems ;;
    bridge | veth) unshare --net ip link add type "$1" 2>/dev/null ;;
    br_netfilter) [[ -e /proc/sys/net/bridge/bridge-nf-call-iptables ]] ;;
    nf_conntrack) [[ -e /proc/sys/net/netfilter/nf_conntrack_max ]] ;;
    nf_tables) ! has_loadable_modules || [[ -d /sys/module/$1 ]] || grep -qs "/$1.ko" "/lib/modules/$(uname -r)/modules.builtin" ;;
    esac
}

# The hosts cannot load one: they do not have this kernel's files.
ensure_module() { # MODULE
    ! kernel_has "$1" || return 0
    modprobe --quiet "$1" 2>/dev/null && kernel_has "$1" && note "kernel module $1 loaded"
}

adjust_kernel() {
    local saved=$LAB_STATE/kernel-settings
    [[ -e $saved ]] || sysctl --ignore "${SHARED_SETTINGS[@]}" >"$saved"
    (($(sysctl -n fs.inotify.max_user_instances) < LAB_INOTIFY_INSTANCES)) || return 0
    if sysctl -qw "fs.inotify.max_user_instances=$LAB_INOTIFY_INSTANCES"; then
        note "fs.inotify.max_user_instances is $LAB_INOTIFY_INSTANCES until lab down"
    else
        note "fs.inotify.max_user_instances stays low: pods may fail with 'too many open files'"
    fi
}

restore_kernel() {
    local name value
    [[ -e $LAB_STATE/kernel-settings ]] || return 0
    while read -r name _ value; do
        [[ $(sysctl -n "$name") == "$value" ]] || sysctl -qw "$name=$value" || note "$name could not be set back to $value"
    done <"$LAB_STATE/kernel-settings"
}
