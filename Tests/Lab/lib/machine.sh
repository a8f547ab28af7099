# shellcheck shell=bash
# What the lab needs of this machine. All of it is checked before anything is fetched or built, and all that is missing
# is said at once. The limits are those below which the lab cannot work, not those at which it works well.

readonly BUILD_PROGRAMS=(debootstrap dpkg-deb gpg gpgconf)
readonly COMMON_PROGRAMS=(curl flock openssl pgrep unshare)
readonly BOOT_PROGRAMS=(ip nsenter setsid ssh ssh-keygen sysctl systemd-nspawn tc)
# In MiB. Most of a node's disk is its images.
readonly MEMORY_OF_HOSTS=$((700 * ${#LAB_MASTERS[@]} + 200 * ${#LAB_WORKERS[@]} + 100 * ${#LAB_ETCD[@]} + 100))
readonly DISK_OF_HOSTS=$((1100 * ${#LAB_MASTERS[@]} + 300 * ${#LAB_WORKERS[@]} + 250 * ${#LAB_ETCD[@]}))
readonly DISK_OF_ROOT=1500 DISK_OF_RELEASES=1100

check_machine() { # COMMAND RELEASES: for up, or for prepare, which starts nothing
    local is_lacking=no is_built=no
    if [[ $2 == "$LAB_KUBERNETES" && -d $(root_path 2>/dev/null) ]]; then is_built=yes; fi
    check_programs "$1"
    check_mirror
    check_disk "$1" "$2"
    if [[ $1 == up ]]; then
        check_cgroups
        check_modules
        check_firewall
        check_memory
        check_state_folder
    fi
    [[ $is_lacking == no ]] || fail "this machine lacks what the lab needs; nothing was started" "$(uname -n)" \
        "do what is said above, then: lab $1"
}

lacks() { # WHAT WHERE NEXT
    (fail "$@") || is_lacking=yes
}

check_programs() { # COMMAND
    local program needed=("${COMMON_PROGRAMS[@]}") missing=()
    [[ $is_built == yes ]] || needed+=("${BUILD_PROGRAMS[@]}")
    [[ $1 != up ]] || needed+=("${BOOT_PROGRAMS[@]}")
    for program in "${needed[@]}"; do command -v "$program" >/dev/null || missing+=("$program"); done
    ((${#missing[@]} == 0)) || lacks "programs are missing: ${missing[*]}" "PATH=$PATH" \
        "apt-get install \$(grep -v '^#' $(readlink -m "$LAB_HOME/../../.ci/lab-packages"))"
}

# Debian's installer writes the older form, /etc/apt/sources.list.
check_mirror() {
    local suite stanza='Types: deb\nURIs: http://deb.debian.org/debian\nSuites: %s\nComponents: main\n'
    ! (apt_source suite) >/dev/null 2>&1 || return 0
    suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
    lacks "apt has no Debian mirror in the deb822 form" "/etc/apt/sources.list.d/*.sources" \
        "apt modernize-sources; before Debian 13: printf '$stanza' $suite >/etc/apt/sources.list.d/debian.sources"
}

check_cgroups() {
    local name present missing=()
    present=$(cgroup_controllers)
    for name in cpu cpuset memory pids; do grep -qx "$name" <<<"$present" || missing+=("$name"); done
    ((${#missing[@]} == 0)) || lacks "the kubelet needs cgroup controllers that are missing: ${missing[*]}" "$CGROUP_ROOT" \
        "cat /proc/cmdline; boot without cgroup_disable, or with cgroup_enable=${missing[0]}"
    has_cgroup2_alone || return 0
    # Only the true root, which has no type, may both have processes and hand controllers down.
    if [[ ! -w $CGROUP_ROOT/cgroup.subtree_control ]] ||
        { [[ -e $CGROUP_ROOT/cgroup.type ]] && grep -q . "$CGROUP_ROOT/cgroup.procs"; }; then
        lacks "cgroup controllers cannot be handed down, as in most containers" "$CGROUP_ROOT/cgroup.subtree_control" \
            "run lab up on the machine itself, or in a virtual machine"
    fi
}

check_modules() {
    local name modules=(overlay br_netfilter nf_conntrack nf_tables)
    if command -v ip >/dev/null && command -v unshare >/dev/null; then # else they are reported as missing
        if unshare --net true 2>/dev/null; then
            modules+=(bridge veth)
        else
            lacks "network namespaces cannot be made, as in most containers" "unshare --net true" \
                "run lab up on the machine itself, or in a virtual machine"
        fi
    fi
    for name in "${modules[@]}"; do ensure_module "$name" || lacks_module "$name"; done
}

lacks_module() { # MODULE
    local rule
    rule=$(grep -Els "^\s*install\s+${1//_/[_-]}\s" {/etc,/run,/usr/lib}/modprobe.d/*.conf | head -n1 || true)
    if [[ -n $rule ]]; then
        lacks "the kernel module $1 is kept from loading" "$rule" "modprobe --ignore-install $1"
    elif has_loadable_modules; then
        lacks "the kernel module $1 does not load" "kernel $(uname -r)" "apt-get install kmod && modprobe --verbose $1"
    else
        lacks "the kernel has no $1, and no modules to load" "/lib/modules/$(uname -r)" \
            "apt-get install linux-image-$(dpkg --print-architecture) && reboot"
    fi
}

# With br_netfilter, what one host sends to another passes this machine's chain FORWARD. Docker and ufw close that.
check_firewall() {
    local rules
    [[ $(cat /proc/sys/net/bridge/bridge-nf-call-iptables 2>/dev/null) == 1 ]] || return 0
    rules=$(iptables --list-rules 2>/dev/null) || return 0
    [[ $rules == *"-P FORWARD DROP"* && $rules != *"$LAB_BRIDGE"* ]] || return 0
    lacks "the firewall would drop all packets between the hosts" "iptables --list-rules FORWARD" \
        "iptables --insert FORWARD -i $LAB_BRIDGE -o $LAB_BRIDGE -j ACCEPT"
}

or_smaller_lab() { ((${#LAB_MASTERS[@]} == 1)) || printf ', or take the small lab: ROLLBOOK_LAB_MASTERS=1 lab up'; }

check_memory() {
    local least=$MEMORY_OF_HOSTS present
    ((least > 1700)) || least=1700 # kubeadm refuses less
    present=$(awk '$1 == "MemTotal:" { print int($2 / 1024) }' /proc/meminfo)
    ((present >= least)) || lacks "${#LAB_HOSTS[@]} hosts need $least MiB of memory, and there are $present" \
        /proc/meminfo "give the machine more$(or_smaller_lab)"
}

existing_part() { # PATH: the folder in which it would be made
    local path=$1
    until [[ -e $path ]]; do path=$(dirname "$path"); done
    printf '%s\n' "$path"
}

check_disk() { # COMMAND RELEASES
    local cache=0 state=0
    [[ ! -e $LAB_STATE/inventory.yaml ]] || return 0 # a lab that runs has taken its share
    [[ $is_built == yes ]] || cache=$DISK_OF_ROOT
    [[ $is_built == yes || -d $2 ]] || cache=$((cache + DISK_OF_RELEASES))
    [[ $1 != up || -d $LAB_STATE ]] || state=$DISK_OF_HOSTS
    if [[ $(stat -c %d "$(existing_part "$LAB_CACHE")") == "$(stat -c %d "$(existing_part "$LAB_STATE")")" ]]; then
        check_space $((cache + state)) "$LAB_STATE" "ROLLBOOK_LAB_CACHE=/other/disk/cache ROLLBOOK_LAB_STATE=/other/disk/lab lab $1"
    else
        check_space "$cache" "$LAB_CACHE" "ROLLBOOK_LAB_CACHE=/other/disk/cache lab $1"
        check_space "$state" "$LAB_STATE" "ROLLBOOK_LAB_STATE=/other/disk/lab lab $1"
    fi
}

check_space() { # MIB FOLDER OTHER-WAY
    local free
    free=$(df --block-size=1M --output=avail "$(existing_part "$2")" | tail -n1)
    ((free >= $1)) || lacks "the lab needs $1 MiB of disk, and $((free)) are free" "$2" "make room, or: $3"
}

check_state_folder() {
    local type
    type=$(stat --file-system -c %T "$(existing_part "$LAB_STATE")")
    [[ $type != overlayfs && $type != nfs ]] || lacks "the hosts' disks are overlays, which cannot be kept on $type" \
        "$LAB_STATE" "ROLLBOOK_LAB_STATE=/a/folder/on/ext4 lab up"
}
