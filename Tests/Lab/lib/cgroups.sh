# shellcheck shell=bash
# Every host has a cgroup of its own, which also makes its processes findable whatever became of their parents.
#
# With version 1 that is rblab/HOST in each hierarchy. With version 2 alone, a group that hands controllers down may
# have no processes, so rblab/HOST has two parts: `loop` for the shell that boots the host again, and `boot`, which
# nspawn divides into `supervisor` for itself and `payload` for the host.

readonly CGROUP_ROOT=/sys/fs/cgroup

has_cgroup2_alone() { [[ -e $CGROUP_ROOT/cgroup.controllers ]]; }

cgroup_bases() {
    if has_cgroup2_alone; then
        printf '%s\n' "$CGROUP_ROOT"
    else
        awk '$3 == "cgroup2" || $3 == "cgroup" { print $2 }' /proc/mounts
    fi
}

cgroup_controllers() { # those that the lab can use, one to a line
    if has_cgroup2_alone; then
        tr ' ' '\n' <"$CGROUP_ROOT/cgroup.controllers"
    else
        awk '$3 == "cgroup" { print $4 }' /proc/mounts | tr , '\n'
    fi
}

boot_cgroup() { printf '%s\n' "$CGROUP_ROOT/$LAB_CGROUP/$1/boot"; } # NAME

# By default all hosts together would get the processor time of one busy process of the controller, so both versions
# give the lab the weight of as many processes as it has hosts.
join_cgroup() { # NAME: the calling process
    if has_cgroup2_alone; then join_cgroup2 "$1"; else join_cgroup1 "$1"; fi
}

join_cgroup1() { # NAME
    local base
    while read -r base; do
        mkdir -p "$base/$LAB_CGROUP"
        if [[ -e $base/cpuset.cpus && -e $base/cgroup.clone_children ]]; then # nobody gets in without processors and memory
            cat "$base/cpuset.cpus" >"$base/$LAB_CGROUP/cpuset.cpus"
            cat "$base/cpuset.mems" >"$base/$LAB_CGROUP/cpuset.mems"
            printf '1\n' >"$base/$LAB_CGROUP/cgroup.clone_children"
        fi
        [[ ! -e $base/cpu.shares ]] || echo $((1024 * ${#LAB_HOSTS[@]})) >"$base/$LAB_CGROUP/cpu.shares"
        mkdir -p "$base/$LAB_CGROUP/$1"
        printf '%s\n' "$BASHPID" >"$base/$LAB_CGROUP/$1/cgroup.procs"
    done < <(cgroup_bases)
}

# The machine's systemd cannot take a controller away from the root while a group below hands it on.
join_cgroup2() { # NAME
    local lab=$CGROUP_ROOT/$LAB_CGROUP group controllers
    controllers=$(cgroup_controllers | sed -En 's/^(cpu|cpuset|io|memory|pids)$/+&/p' | paste -sd' ')
    mkdir -p "$lab/$1/loop"
    for group in "$CGROUP_ROOT" "$lab" "$lab/$1"; do
        printf '%s\n' "$controllers" >"$group/cgroup.subtree_control" ||
            fail "the controllers $controllers could not be handed down to $1" "$group/cgroup.subtree_control" "lab up"
    done
    echo $((100 * ${#LAB_HOSTS[@]})) >"$lab/cpu.weight"
    printf '%s\n' "$BASHPID" >"$lab/$1/loop/cgroup.procs"
}

# A command in a host must find its own group in the host's /sys/fs/cgroup. It joins that of the host's systemd, which
# is certain to have no groups below it. A host that boots or ends has none, and the command runs all the same.
join_running_host() { # NAME: the calling process
    local group
    group=$(boot_cgroup "$1")/payload/init.scope
    { printf '%s\n' "$BASHPID" >"$group/cgroup.procs"; } 2>/dev/null || true
}

cgroup_processes() { # [NAME]: every process of a host, or of the lab
    local base
    while read -r base; do
        [[ -d $base/$LAB_CGROUP/${1-} ]] || continue
        find "$base/$LAB_CGROUP/${1-}" -name cgroup.procs -exec cat {} + 2>/dev/null || true
    done < <(cgroup_bases) | { grep -vx 0 || true; } | sort -un
}

remove_cgroups() { # [NAME]
    local base
    while read -r base; do
        [[ -d $base/$LAB_CGROUP/${1-} ]] || continue
        find "$base/$LAB_CGROUP/${1-}" -depth -type d -exec rmdir {} + 2>/dev/null || true
    done < <(cgroup_bases)
}
