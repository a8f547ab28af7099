# shellcheck shell=bash
# Keys of the lab: the operator's ssh key, the cluster's authorities in kubeadm's layout, and the certificates of an external etcd.
# kubeadm makes all others.

make_cluster_keys() {
    local pki=$LAB_STATE/pki
    mkdir -p "$LAB_STATE"
    chmod 0755 "$LAB_STATE"
    : >"$LAB_STATE/.rollbook-lab"
    printf '%s\n' "$LAB_KUBERNETES" >"$LAB_STATE/kubernetes"
    printf '%s\n' "$LAB_TOPOLOGY" >"$LAB_STATE/topology"
    printf '%s\n' "$LAB_LAYOUT" >"$LAB_STATE/layout"
    printf '%s\n' "$LAB_POD_NETWORK" >"$LAB_STATE/pod-network"
    printf '%s\n' "$LAB_MASTER_COUNT" >"$LAB_STATE/masters"
    root_path >"$LAB_STATE/lower"
    rm -rf "$pki"
    mkdir -p "$pki/etcd" "$LAB_FAULTS" "$LAB_RUNTIME"
    chmod 0700 "$pki" "$LAB_RUNTIME" # keys of the cluster are in both
    rm -f "$LAB_STATE"/id_ed25519*
    ssh-keygen -q -t ed25519 -N '' -C rollbook-lab -f "$LAB_STATE/id_ed25519"
    authority "$pki/ca" kubernetes
    authority "$pki/etcd/ca" etcd-ca
    authority "$pki/front-proxy-ca" front-proxy-ca
    openssl genpkey -quiet -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$pki/sa.key" 2>/dev/null ||
        openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$pki/sa.key" 2>/dev/null
    openssl pkey -in "$pki/sa.key" -pubout -out "$pki/sa.pub"
    chmod 0600 "$pki"/*.key "$pki"/etcd/*.key "$pki/sa.pub"
}

authority() { # BASE NAME: a CA for ten years
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -out "$1.crt" -days 3650 -subj "/CN=$2" \
        -addext "subjectAltName=DNS:$2" -addext keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign 2>/dev/null
}

leaf() { # BASE CA SUBJECT USAGE [NAMES]: a certificate for one year, or for LEAF_DAYS
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -out "$1.crt" -days "${LEAF_DAYS:-365}" -subj "$3" \
        -CA "$2.crt" -CAkey "$2.key" -addext basicConstraints=critical,CA:FALSE -addext keyUsage=critical,digitalSignature,keyEncipherment \
        -addext "extendedKeyUsage=$4" ${5:+-addext "subjectAltName=$5"} 2>/dev/null
    chmod 0600 "$1.key"
    chmod 0644 "$1.crt"
}

etcd_certificates() { # NAME PKI
    local names="DNS:$1,DNS:localhost,IP:${LAB_ADDRESS[$1]},IP:127.0.0.1,IP:0:0:0:0:0:0:0:1" authority=$LAB_STATE/pki/etcd/ca
    install -D -m 0644 "$authority.crt" "$2/etcd/ca.crt"
    leaf "$2/etcd/server" "$authority" "/CN=$1" serverAuth,clientAuth "$names"
    leaf "$2/etcd/peer" "$authority" "/CN=$1" serverAuth,clientAuth "$names"
    leaf "$2/etcd/healthcheck-client" "$authority" /CN=kube-etcd-healthcheck-client clientAuth
}

master_keys() { # ROOT: what a master has before kubeadm runs
    local pki
    pki=$1$(certificates_folder)
    mkdir -p "$pki"
    cp -a "$LAB_STATE/pki/." "$pki/"
    ! is_kubespray || rm -r "$pki/etcd"
    [[ $LAB_TOPOLOGY == external ]] || return 0
    # The masters are only clients of an external etcd, and cannot sign for it.
    leaf "$pki/apiserver-etcd-client" "$pki/etcd/ca" /CN=kube-apiserver-etcd-client clientAuth
    rm "$pki/etcd/ca.key"
}
