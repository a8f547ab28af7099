# shellcheck shell=bash
# What a run needs on the controller, and waiting for the cluster to be ready: inventory, known hosts, ssh configuration.

write_ssh_files() {
    : >"$LAB_STATE/known_hosts"
    local name type root
    for name in "${LAB_HOSTS[@]}"; do
        root=$(host_dir "$name")/root
        for type in ed25519 ecdsa; do
            printf '%s,%s %s\n' "$name" "${LAB_ADDRESS[$name]}" "$(cut -d' ' -f1,2 "$root/etc/ssh/ssh_host_${type}_key.pub")"
        done
    done >>"$LAB_STATE/known_hosts"
    write_ssh_config
}

# Last of all: its presence says that the state is complete.
write_inventory() {
    inventory >"$LAB_STATE/inventory.yaml.new"
    mv -T "$LAB_STATE/inventory.yaml.new" "$LAB_STATE/inventory.yaml"
}

inventory() {
    local name vip="" jump=$LAB_USER@${LAB_ADDRESS[$LAB_JUMP]}
    if lists_balancers; then vip=$'\n'"  vip: $LAB_VIP" jump=$LAB_JUMP; fi
    cat <<TEXT
format: 1
cluster:
  id: lab
  topology: $LAB_TOPOLOGY$vip
  apiPort: 6443
  networks:
    nodes: $LAB_NET.0/24
    pods: 10.244.0.0/16
    services: 10.96.0.0/12
ssh:
  user: $LAB_USER
  port: 22
  identityFile: $LAB_STATE/id_ed25519
  knownHosts: $LAB_STATE/known_hosts
  become: sudo$(patient_ssh_settings)
masters:
TEXT
    for name in "${LAB_MASTERS[@]}"; do printf '  - { name: %s, address: %s }\n' "$name" "${LAB_ADDRESS[$name]}"; done
    [[ $LAB_TOPOLOGY == stacked ]] || printf 'etcd:\n'
    for name in "${LAB_ETCD[@]}"; do printf '  - { name: %s, address: %s }\n' "$name" "${LAB_ADDRESS[$name]}"; done
    ! has_workers || printf 'workers:\n'
    for name in "${LAB_WORKERS[@]}"; do
        printf '  - name: %s\n    address: %s\n    ssh:\n      jump: [%s]\n' "$name" "${LAB_ADDRESS[$name]}" "$jump"
    done
    if lists_balancers; then
        printf 'loadBalancers:\n'
        for name in "${LAB_BALANCERS[@]}"; do printf '  - { name: %s, address: %s }\n' "$name" "${LAB_ADDRESS[$name]}"; done
    fi
    cat <<TEXT
# All hosts share this machine's disk, however fast it is.
preflight:
  etcd-disk: { severity: warn }
backup:
  etcd:
    from: all
  retention: { last: 3, daily: 7, weekly: 5, monthly: 12, minGood: 3 }
TEXT
}

write_ssh_config() {
    local name
    {
        for name in "${LAB_HOSTS[@]}"; do
            printf 'Host %s\n    HostName %s\n' "$name" "${LAB_ADDRESS[$name]}"
            [[ ${LAB_ROLE[$name]} != worker ]] || printf '    ProxyJump %s\n' "$LAB_JUMP"
        done
        cat <<TEXT
Host *
    User $LAB_USER
    IdentityFile $LAB_STATE/id_ed25519
    IdentitiesOnly yes
    UserKnownHostsFile $LAB_STATE/known_hosts
    GlobalKnownHostsFile /dev/null
    StrictHostKeyChecking yes
    BatchMode yes
    ConnectTimeout $(patient 5)
    LogLevel ERROR
TEXT
    } >"$LAB_STATE/ssh_config"
}

lab_ssh() { ssh -F "$LAB_STATE/ssh_config" "$@" 9>&-; }

command_ssh() { # HOST [COMMAND…]
    known_host "${1-}"
    [[ -e $LAB_STATE/ssh_config ]] || fail "the lab is down" "$LAB_STATE" "lab up"
    lab_ssh "$@" || exit $?
}

command_env() {
    [[ -e $LAB_STATE/inventory.yaml ]] || fail "the lab is down" "$LAB_STATE" "lab up"
    printf 'export ROLLBOOK_INVENTORY=%q\nexport ROLLBOOK_LAB=%q\nexport ROLLBOOK_LAB_STATE=%q\nexport ROLLBOOK_LAB_CACHE=%q\n' \
        "$LAB_STATE/inventory.yaml" "$LAB_HOME/lab" "$LAB_STATE" "$LAB_CACHE"
    printf 'export ROLLBOOK_LAB_KUBERNETES=%q\nexport ROLLBOOK_LAB_TOPOLOGY=%q\nexport ROLLBOOK_LAB_VERSIONS=%q\n' \
        "$LAB_KUBERNETES" "$LAB_TOPOLOGY" "${KUBERNETES_VERSIONS[*]}"
    printf 'export ROLLBOOK_LAB_LAYOUT=%q\nexport ROLLBOOK_LAB_POD_NETWORK=%q\n' "$LAB_LAYOUT" "$LAB_POD_NETWORK"
    component_exports
    # shellcheck disable=SC2016 # the reader's PATH is meant
    printf 'export PATH=%q:"$PATH"\n' "$LAB_CACHE/bin"
}

answers_ssh() { timeout "$(patient 15)" ssh -F "$LAB_STATE/ssh_config" "$1" true </dev/null >/dev/null 2>&1 9>&-; }

wait_for_ssh() { on_all_hosts wait_for_ssh_of; }

wait_for_ssh_of() { # NAME
    local deadline=$((SECONDS + LAB_WAIT_SSH))
    until answers_ssh "$1"; do
        [[ -n $(nspawn_pid "$1") ]] || fail "$1 ended while it booted" "$(host_dir "$1")/console.log: $(tail -n1 "$(host_dir "$1")/console.log")" "lab up"
        ((SECONDS < deadline)) || fail "$1 does not answer ssh after $LAB_WAIT_SSH s" "$(host_dir "$1")/console.log" "lab exec $1 systemctl --failed"
        sleep 0.3
    done
}

etcd_endpoints() {
    local name
    for name in "${LAB_MEMBERS[@]}"; do printf 'https://%s:2379\n' "${LAB_ADDRESS[$name]}"; done | paste -sd,
}

# etcdctl of the lab against all members from here, with the health check's client certificate.
lab_etcdctl() {
    local pki name
    for name in "${LAB_MEMBERS[@]}"; do # the first that was not removed or reinstalled
        pki=$(host_dir "$name")/root/etc/kubernetes/pki/etcd
        [[ ! -e $pki/healthcheck-client.key ]] || break
    done
    ! is_kubespray || pki=$LAB_STATE/etcd-client
    "$LAB_CACHE/bin/etcdctl" --endpoints="$(etcd_endpoints)" --cacert="$pki/ca.crt" --cert="$pki/healthcheck-client.crt" \
        --key="$pki/healthcheck-client.key" --dial-timeout="$(patient 2)s" --command-timeout="$(patient 5)s" "$@" 9>&-
}

command_etcdctl() { lab_etcdctl "$@" || exit $?; }

wait_for_etcd() {
    local deadline=$((SECONDS + LAB_WAIT_ETCD))
    until lab_etcdctl endpoint health >/dev/null 2>&1; do
        ((SECONDS < deadline)) || fail "etcd is not healthy after $LAB_WAIT_ETCD s" "$(lab_etcdctl endpoint health 2>&1 | tail -n3)" "lab status"
        sleep 0.3
    done
}

# kubectl of the first master, through the VIP.
first_master() { # that was not removed or reinstalled
    local name
    for name in "${LAB_MASTERS[@]}"; do [[ ! -e $(host_dir "$name")/root/etc/kubernetes/admin.conf ]] || break; done
    printf '%s\n' "$name"
}

lab_kubectl() {
    enter_host "$(first_master)" kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/rollbook-lab/kubectl \
        --request-timeout="$(patient 10)s" "$@" 9>&-
}

command_kubectl() {
    [[ -e $LAB_STATE/inventory.yaml ]] || fail "the lab is down" "$LAB_STATE" "lab up"
    lab_kubectl "$@" || exit $?
}

wait_for_nodes() {
    local deadline=$((SECONDS + LAB_WAIT_NODES)) nodes=$((${#LAB_MASTERS[@]} + ${#LAB_WORKERS[@]}))
    until [[ $(lab_kubectl get nodes --no-headers 2>/dev/null | awk '$2 ~ /^Ready/' | wc -l) == "$nodes" ]]; do
        ((SECONDS < deadline)) || fail "not all of $nodes nodes are Ready after $LAB_WAIT_NODES s" "$(lab_kubectl get nodes 2>&1 | tail -n6)" "lab exec ${LAB_WORKERS[0]:-master1} journalctl -u kubelet -n 30"
        sleep 0.3
    done
}

vip_answer() { curl --silent --max-time "$(patient 3)" --cacert "$(host_dir "$(first_master)")/root$(certificates_folder)/ca.crt" "https://$LAB_VIP:6443/readyz" 9>&- || true; }

wait_for_vip() {
    local deadline=$((SECONDS + LAB_WAIT_VIP))
    until [[ $(vip_answer) == ok ]]; do
        ((SECONDS < deadline)) || fail "https://$LAB_VIP:6443/readyz does not answer ok after $LAB_WAIT_VIP s" "${LAB_BALANCERS[*]}" "lab exec lb1 journalctl -u haproxy -u keepalived -n 30"
        sleep 0.3
    done
}
