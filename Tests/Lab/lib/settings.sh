# shellcheck shell=bash
# shellcheck disable=SC2034 # used by the other files
# The shape of the lab and the places it uses; every other file reads these and sets none of them.

# What the lab makes on this machine is named by this prefix, so that leftovers are recognised and nothing else is touched.
readonly LAB_PREFIX=rb-
readonly LAB_BRIDGE=rblab0
readonly LAB_BRIDGE_MAC=02:52:42:4c:41:42
# Only what extra-lab runs sees this file. It is no variable, because the tests' hooks call `lab` without their environment.
LAB_NUMBER=""
[[ ! -e /run/lock/rollbook-extra-lab ]] || read -r LAB_NUMBER </run/lock/rollbook-extra-lab
readonly LAB_NUMBER LAB_CGROUP=rblab$LAB_NUMBER

# First three numbers of the lab's /24. It exists on the lab's bridge only; hosts have no default route.
readonly LAB_NET=${ROLLBOOK_LAB_NET:-10.77.0}
readonly LAB_CONTROLLER=$LAB_NET.1
readonly LAB_VIP=$LAB_NET.100

readonly LAB_CACHE=${ROLLBOOK_LAB_CACHE:-/var/cache/rollbook-lab}
readonly LAB_STATE=${ROLLBOOK_LAB_STATE:-/var/lib/rollbook-lab${LAB_NUMBER:+-$LAB_NUMBER}}
readonly LAB_RUNTIME=$LAB_STATE/hosts
readonly LAB_FAULTS=$LAB_STATE/faults
# The folder of Kubernetes' releases when none is given: the lab fills it itself.
readonly LAB_RELEASES=$LAB_CACHE/releases
# What `lab up` was asked for stays until `lab down`: the folder of the releases, where etcd runs, the layout, the pod network, and how many masters.
if [[ -d $LAB_STATE ]]; then
    LAB_KUBERNETES=$(cat "$LAB_STATE/kubernetes" 2>/dev/null || true)
    LAB_TOPOLOGY=$(cat "$LAB_STATE/topology" 2>/dev/null || true)
    LAB_LAYOUT=$(cat "$LAB_STATE/layout" 2>/dev/null || echo standard)
    LAB_POD_NETWORK=$(cat "$LAB_STATE/pod-network" 2>/dev/null || echo bridge)
    LAB_MASTER_COUNT=$(cat "$LAB_STATE/masters" 2>/dev/null || echo 3)
else
    LAB_KUBERNETES=${ROLLBOOK_LAB_KUBERNETES:-$LAB_RELEASES}
    LAB_TOPOLOGY=${ROLLBOOK_LAB_TOPOLOGY:-stacked}
    LAB_LAYOUT=${ROLLBOOK_LAB_LAYOUT:-standard}
    LAB_POD_NETWORK=${ROLLBOOK_LAB_POD_NETWORK:-bridge}
    LAB_MASTER_COUNT=${ROLLBOOK_LAB_MASTERS:-3}
fi
readonly LAB_KUBERNETES LAB_TOPOLOGY LAB_LAYOUT LAB_POD_NETWORK LAB_MASTER_COUNT
readonly LAB_LAYOUTS=(standard kubespray binaries named-endpoint kube-vip)
# What is being downloaded, until it is whole.
readonly LAB_DOWNLOAD=$LAB_CACHE/download.building
# How many of the newest minor versions the lab uses; it starts on the oldest of them. Set it for every command.
readonly LAB_MINORS=${ROLLBOOK_LAB_MINORS:-2}
# Only an extra lab has its own: bridge, devices and cgroups have fixed names. It is never deleted, a lock that may vanish locks nothing.
readonly LAB_LOCK=/run/lock/rollbook-lab

readonly LAB_USER=ops
readonly LAB_JUMP=lb1
# Serves the packages of Kubernetes as http://packages.lab/
readonly LAB_REPOSITORY=lb1

# The small lab has only what a cluster cannot do without: lb1 has the VIP, and serves the images.
if [[ $LAB_MASTER_COUNT == 1 ]]; then
    LAB_MASTERS=(master1) LAB_BALANCERS=(lb1) usual_workers=0
else
    LAB_MASTERS=(master1 master2 master3) LAB_BALANCERS=(lb1 lb2) usual_workers=2
fi
# Up to ten; the tests expect two. Set it for every command of that lab.
mapfile -t LAB_WORKERS < <(seq -f worker%g "${ROLLBOOK_LAB_WORKERS:-$usual_workers}")
readonly LAB_MASTERS LAB_WORKERS LAB_BALANCERS
# The hosts that run nothing but etcd, as a systemd unit; and the hosts of etcd's members, whichever they are.
if [[ $LAB_TOPOLOGY == external ]]; then
    LAB_ETCD=(etcd1 etcd2 etcd3) LAB_MEMBERS=("${LAB_ETCD[@]}")
else
    LAB_ETCD=() LAB_MEMBERS=("${LAB_MASTERS[@]}")
fi
readonly LAB_ETCD LAB_MEMBERS
readonly LAB_HOSTS=("${LAB_MASTERS[@]}" "${LAB_WORKERS[@]}" "${LAB_BALANCERS[@]}" "${LAB_ETCD[@]}")

# Inside a host: where the lab's own programs and files live.
readonly LAB_LIB=/usr/local/lib/rollbook-lab

declare -A LAB_ADDRESS=(
    [master1]=$LAB_NET.11 [master2]=$LAB_NET.12 [master3]=$LAB_NET.13
    [lb1]=$LAB_NET.31 [lb2]=$LAB_NET.32
    [etcd1]=$LAB_NET.41 [etcd2]=$LAB_NET.42 [etcd3]=$LAB_NET.43
)
declare -A LAB_ROLE=(
    [master1]=master [master2]=master [master3]=master
    [lb1]=loadbalancer [lb2]=loadbalancer
    [etcd1]=etcd [etcd2]=etcd [etcd3]=etcd
)
for worker in "${LAB_WORKERS[@]}"; do LAB_ADDRESS[$worker]=$LAB_NET.$((20 + ${worker#worker})) LAB_ROLE[$worker]=worker; done
readonly LAB_ADDRESS LAB_ROLE

# How many times as long everything may take, on a slow machine (lib/patience.sh). Set it for every command of that lab.
readonly LAB_PATIENCE=${ROLLBOOK_LAB_PATIENCE:-1}
if [[ ! $LAB_PATIENCE =~ ^([1-9]|1[0-9]|20)$ ]]; then
    printf 'lab: not a factor for the waits: %s\n  where: ROLLBOOK_LAB_PATIENCE\n  next:  set 1 to 20\n' "$LAB_PATIENCE" >&2
    exit 1
fi

# Seconds that `lab up` waits for each thing before it says what is missing. Generous: the machine may be busy.
readonly LAB_WAIT_BOOT=$((60 * LAB_PATIENCE))
readonly LAB_WAIT_SSH=$((120 * LAB_PATIENCE))
readonly LAB_WAIT_ETCD=$((60 * LAB_PATIENCE))
readonly LAB_WAIT_VIP=$((60 * LAB_PATIENCE))
readonly LAB_WAIT_NODES=$((60 * LAB_PATIENCE))
readonly LAB_WAIT_PODS=$((180 * LAB_PATIENCE))
readonly LAB_WAIT_DOWNLOAD=$((600 * LAB_PATIENCE))
