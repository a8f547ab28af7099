# shellcheck shell=bash
# The cluster that kubeadm makes of the lab's hosts. From the releases (lib/releases.sh) come the packages (lib/packages.sh) and the
# images (lib/images.sh).

has_workers() { ((${#LAB_WORKERS[@]} > 0)); }

form_cluster() {
    local joining
    if [[ $LAB_TOPOLOGY == external ]] || is_kubespray; then phase "external etcd has three healthy members" wait_for_etcd; fi
    cluster_configuration "${LAB_MASTERS[0]}" "v$KUBERNETES_INSTALLED" |
        enter_host "${LAB_MASTERS[0]}" tee /run/kubeadm.yaml >/dev/null
    add_kube_vip "${LAB_MASTERS[0]}"
    phase "kubeadm init on ${LAB_MASTERS[0]}" run_kubeadm "${LAB_MASTERS[0]}" init --config=/run/kubeadm.yaml
    ! has_flannel || wait_until "flannel is installed" apply_flannel
    joining=$(enter_host "${LAB_MASTERS[0]}" kubeadm token create --print-join-command 2>/dev/null)
    phase "kubeadm join on the others" join_nodes "${joining#kubeadm }"
    on_hosts favour_runtime "${LAB_MASTERS[@]}"
    finish_layout
    wait_until "CoreDNS has the lab's Corefile" adapt_coredns
}

run_kubeadm() { # NAME ARGUMENT…
    local name=$1 log=$LAB_STATE/kubeadm-$1.log tries=1
    shift
    until enter_host "$name" kubeadm "$@" --ignore-preflight-errors=SystemVerification,NumCPU >>"$log" 2>&1 9>&-; do
        ((tries++ < 3)) || fail "kubeadm $1 failed on $name: $(grep ^error "$log" | tail -n1)" "$log" "lab down"
        start_over "$name" >>"$log" 2>&1 # on a busy machine something did not answer in time
    done
}

start_over() { # NAME
    enter_host "$1" kubeadm reset --force || true
    lab_kubectl delete node "$1" --ignore-not-found || true
    [[ ${LAB_ROLE[$1]} != master ]] || master_keys "$(host_dir "$1")/root"
    [[ $1 != "${LAB_MASTERS[0]}" ]] || add_kube_vip "$1"
}

join_nodes() { # ARGUMENTS: masters one after another, as etcd takes them; then all workers
    local name words patches=()
    read -ra words <<<"$1"
    ! is_patient || patches=(--patches="$KUBEADM_PATCHES")
    for name in "${LAB_MASTERS[@]:1}"; do
        run_kubeadm "$name" "${words[@]}" "${patches[@]}" --control-plane --apiserver-advertise-address="${LAB_ADDRESS[$name]}"
        add_kube_vip "$name"
    done
    on_hosts join_worker "${LAB_WORKERS[@]}"
}

join_worker() { run_kubeadm "$1" "${words[@]}"; } # NAME; the words are those of join_nodes

etcd_configuration() {
    local files=(/etc/kubernetes/pki/{etcd/ca.crt,apiserver-etcd-client.crt,apiserver-etcd-client.key})
    if is_kubespray; then
        files=("$KUBESPRAY_ETCD"/{ca.pem,node-master1.pem,node-master1-key.pem})
    elif [[ $LAB_TOPOLOGY == stacked ]]; then
        printf '{ local: { imageTag: "%s"%s } }\n' "$(pinned_tag etcd)" "$(patient_etcd_settings)"
        return
    fi
    printf '{ external: { endpoints: ["%s"], caFile: %s, certFile: %s, keyFile: %s } }\n' \
        "$(etcd_endpoints | sed 's/,/", "/g')" "${files[@]}"
}

master_registration() { has_workers || printf 'nodeRegistration: { taints: [] }\n'; }

cluster_configuration() { # MASTER VERSION
    cat <<TEXT
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${LAB_ADDRESS[$1]} }
$(master_registration)
$(patient_init_configuration)
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $2
clusterName: lab
controlPlaneEndpoint: $(control_plane_endpoint)
certificatesDir: $(certificates_folder)
networking: { podSubnet: 10.244.0.0/16 }
etcd: $(etcd_configuration)
dns: { imageTag: "$(pinned_tag coredns)" }
$(patient_cluster_configuration)
apiServer:
  certSANs: [$(further_api_names)]
  extraArgs:
    - { name: audit-log-path, value: /var/log/kubernetes/audit/audit.log }
    - { name: audit-log-maxsize, value: "100" }
    - { name: audit-policy-file, value: /etc/kubernetes/audit/policy.yaml }
    - { name: encryption-provider-config, value: /etc/kubernetes/enc/encryption.yaml }
  extraVolumes:
    - { name: audit, hostPath: /etc/kubernetes/audit, mountPath: /etc/kubernetes/audit, readOnly: true }
    - { name: audit-log, hostPath: /var/log/kubernetes/audit, mountPath: /var/log/kubernetes/audit }
    - { name: enc, hostPath: /etc/kubernetes/enc, mountPath: /etc/kubernetes/enc, readOnly: true }
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
failCgroupV1: false
localStorageCapacityIsolation: false
$(patient_kubelet_configuration)
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
# A host in a container may neither change these settings of the kernel nor protect a process from being killed.
conntrack: { maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s }
oomScoreAdj: 0
TEXT
}

wait_for_pods() { # all that are meant to run, as a test that begins expects it
    local deadline=$((SECONDS + LAB_WAIT_PODS)) pods waiting
    until pods=$(lab_kubectl get pods --all-namespaces --no-headers 2>&1) &&
        waiting=$(awk '{ split($3, ready, "/") } $4 != "Running" || ready[1] != ready[2]' <<<"$pods") && [[ -z $waiting ]]; do
        ((SECONDS < deadline)) || fail "not all pods are ready after $LAB_WAIT_PODS s" "$(tail -n5 <<<"${waiting:-$pods}")" "lab kubectl get pods -A"
        sleep "$(patient 1)"
    done
}
