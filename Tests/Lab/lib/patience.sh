# shellcheck shell=bash
# ROLLBOOK_LAB_PATIENCE=N, inside the hosts: what would take a slow machine for a broken one waits N times as long.
# Else the kubelet kills a control plane that is still starting, and the VIP leaves whenever the machine is busy.
# With 1, the hosts have the defaults of Kubernetes and the files of host/ as they are.

readonly KUBEADM_PATCHES=$LAB_LIB/patches

is_patient() { ((LAB_PATIENCE > 1)); }

patient() { printf '%d\n' $(($1 * LAB_PATIENCE)); } # SECONDS

make_host_patient() { # NAME ROOT
    is_patient || return 0
    mkdir -p "$2/etc/systemd/system.conf.d"
    printf '[Manager]\nDefaultTimeoutStartSec=%d\n' "$(patient 90)" >"$2/etc/systemd/system.conf.d/lab.conf"
    case ${LAB_ROLE[$1]} in
    master)
        favour_api_server "$2"
        # Else it starts and fails every ten seconds, beside the kubeadm that is to configure it.
        printf '[Unit]\nConditionPathExists=/var/lib/kubelet/config.yaml\n' >"$2/etc/systemd/system/kubelet.service.d/lab.conf"
        ;;
    loadbalancer)
        sed -i -E "s/(timeout (check|connect)) 5s/\\1 $(patient 5)s/" "$2/etc/haproxy/haproxy.cfg"
        sed -i "s/ inter 2s / inter $(patient 2)s /" "$2/etc/haproxy/conf.d/10-kubernetes-api.cfg"
        sed -i -e "s/interval 2/interval $(patient 2)/" -e "s/timeout 3/timeout $(patient 3)/" "$2/etc/keepalived/keepalived.conf"
        sed -i "s/--max-time 2/--max-time $(patient 2)/" "$2/etc/keepalived/check_haproxy.sh"
        ;;
    esac
}

# The API server gives up if its start takes a minute, and no flag changes that. Meanwhile all that waits for it asks
# again and again, so it gets the largest share of the processors. On a single one, the requests leave room for the add-ons.
favour_api_server() { # ROOT
    local units=$1/etc/systemd/system
    mkdir -p "$units"/{system.slice,init.scope}.d "$1$KUBEADM_PATCHES"
    printf '[Slice]\nCPUWeight=10\n' >"$units/system.slice.d/10-lab.conf"
    printf '[Scope]\nCPUWeight=5\n' >"$units/init.scope.d/lab.conf"
    write_patch "$1" kube-apiserver 400m
    write_patch "$1" etcd 150m
    write_patch "$1" kube-controller-manager 75m
    write_patch "$1" kube-scheduler 50m
}

# Once the API server runs: containerd gives a container that has ended only ten seconds, and else begins again.
favour_runtime() { # NAME
    ! is_patient || enter_host "$1" systemctl set-property --runtime system.slice CPUWeight=100
}

write_patch() { # ROOT COMPONENT REQUEST
    local file=$1$KUBEADM_PATCHES/$2.yaml
    cat >"$file" <<TEXT
spec:
  containers:
    - name: $2
      resources: { requests: { cpu: $3 } }
      startupProbe: { failureThreshold: $(patient 24) }
      livenessProbe: { failureThreshold: $(patient 8) }
TEXT
    # These two are asked every second, which is much of what an idle master does.
    [[ $2 != etcd && $2 != kube-apiserver ]] || printf '      readinessProbe: { periodSeconds: %d }\n' "$(patient 1)" >>"$file"
}

patient_etcd_settings() { # after a comma
    ! is_patient || printf ', extraArgs: [{ name: heartbeat-interval, value: "%d" }, { name: election-timeout, value: "%d" }]' \
        "$(patient 100)" "$(patient 1000)"
}

patient_init_configuration() {
    is_patient || return 0
    cat <<TEXT
patches: { directory: $KUBEADM_PATCHES }
timeouts:
  controlPlaneComponentHealthCheck: $(patient 240)s
  kubeletHealthCheck: $(patient 240)s
  kubernetesAPICall: $(patient 60)s
  etcdAPICall: $(patient 120)s
TEXT
}

patient_cluster_configuration() {
    local election
    is_patient || return 0
    election="    - { name: leader-elect-lease-duration, value: $(patient 15)s }
    - { name: leader-elect-renew-deadline, value: $(patient 10)s }
    - { name: leader-elect-retry-period, value: $(patient 2)s }"
    cat <<TEXT
encryptionAlgorithm: ECDSA-P256 # the search for a dozen RSA keys can take minutes
scheduler:
  extraArgs:
$election
controllerManager:
  extraArgs:
$election
    - { name: node-monitor-grace-period, value: $(patient 50)s }
TEXT
}

patient_kubelet_configuration() {
    ! is_patient || printf 'runtimeRequestTimeout: %ds\n' "$(patient 120)"
}

patient_ssh_settings() { # for the inventory, each after a line break
    ! is_patient || printf '\n  connectTimeout: %ds\n  timeoutFactor: %d' "$(patient 10)" "$LAB_PATIENCE"
}

# kube-proxy requests no processor time, so a busy machine gives it almost none. CoreDNS reaches the API only through its rules.
make_addons_patient() {
    is_patient || return 0
    lab_kubectl -n kube-system set resources daemonset/kube-proxy --requests=cpu=100m || return
    lab_kubectl -n kube-system patch deployment coredns --patch "
spec: { template: { spec: { containers: [{ name: coredns,
  livenessProbe: { failureThreshold: $(patient 5) }, readinessProbe: { timeoutSeconds: $(patient 1) } }] } } }"
}
