# shellcheck shell=bash
# Writes a host's own files into its overlay before it boots: the trees below host/, rendered, and its identity and keys.

prepare_hosts() {
    openssl rand -base64 32 >"$LAB_STATE/encryption-key"
    chmod 0600 "$LAB_STATE/encryption-key"
    on_all_hosts prepare_host
    lay_out_hosts
}

prepare_host() { # NAME
    local name=$1 root
    mount_host "$name"
    root=$(host_dir "$name")/root
    identify "$name" "$root"
    install_tree common "$name" "$root"
    enable_units "$root" lab-network ssh
    if [[ -n $(kind_of "$name") ]]; then
        prepare_kind "$name" "$root" "$(kind_of "$name")"
        return
    fi
    runs_containers "$name" || remove_packages "$root"
    case ${LAB_ROLE[$name]} in
    master)
        prepare_node "$name" "$root"
        prepare_master "$name" "$root"
        ;;
    worker)
        prepare_node "$name" "$root"
        install_tree worker "$name" "$root"
        enable_units "$root" nftables
        ;;
    etcd) if runs_containers "$name"; then prepare_node "$name" "$root"; else prepare_etcd "$name" "$root"; fi ;;
    loadbalancer)
        install_tree loadbalancer "$name" "$root"
        ((${#LAB_MASTERS[@]} > 1)) || sed -i '/server master[23] /d' "$root/etc/haproxy/conf.d/10-kubernetes-api.cfg"
        has_kube_vip || enable_units "$root" haproxy keepalived
        if [[ $name == "$LAB_REPOSITORY" ]]; then
            enable_units "$root" packages
            ln -sf "$LAB_PACKAGES/mime.types" "$root/etc/mime.types"
        fi
        ;;
    esac
    make_host_patient "$name" "$root"
}

prepare_node() { # NAME ROOT: what masters and workers have in common
    local name=$1 root=$2
    install_tree kubernetes "$name" "$root"
    ! has_flannel || remove_bridge_network "$root"
    describe_kernel "$root"
    : >"$root/etc/resolv.conf" # nobody answers: fail at once
    enable_units "$root" lab-containers containerd kubelet
}

describe_kernel() { # ROOT
    local modules
    modules=$1/lib/modules/$(uname -r)
    mkdir -p "$modules"
    printf 'kernel/fs/overlayfs/overlay.ko\nkernel/net/bridge/br_netfilter.ko\n' >"$modules/modules.builtin"
}

identify() { # NAME ROOT
    local name=$1 root=$2 home=$2/home/$LAB_USER type
    tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
    printf '%s\n' "$name" >"$root/etc/hostname"
    for type in ed25519 ecdsa; do
        ssh-keygen -q -t "$type" -N '' -C "root@$name" -f "$root/etc/ssh/ssh_host_${type}_key"
    done
    : >"$root/etc/default/locale"
    install -d -m 0700 "$home/.ssh"
    install -m 0600 "$LAB_STATE/id_ed25519.pub" "$home/.ssh/authorized_keys"
    chown -R --reference="$home" "$home/.ssh"
    ln -sf /lib/systemd/system/multi-user.target "$root/etc/systemd/system/default.target"
}

prepare_master() { # NAME ROOT
    install_tree master "$1" "$2"
    chmod 0700 "$2/etc/kubernetes/enc"
    mkdir -p "$2/var/log/kubernetes/audit"
    master_keys "$2"
}

# An etcd host as of Debian's package: unit, environment file, user of its own.
prepare_etcd() { # NAME ROOT
    local name=$1 root=$2 pki=$2/etc/kubernetes/pki
    install_tree etcd "$name" "$root"
    install -m 0755 -t "$root/usr/local/bin" "$(component_path etcd "$(first_etcd)")"/{etcd,etcdctl,etcdutl}
    etcd_certificates "$name" "$pki"
    chroot "$root" useradd --system --home-dir /var/lib/etcd --shell /usr/sbin/nologin etcd
    chown -R "$(awk -F: '$1 == "etcd" { print $3 ":" $4 }' "$root/etc/passwd")" "$(host_dir "$name")/etcd" "$pki"/etcd/*.key
    enable_units "$root" etcd
}

initial_cluster() { # HOST…
    local name text=
    for name in "$@"; do text+="${text:+,}$name=https://${LAB_ADDRESS[$name]}:2380"; done
    printf '%s\n' "$text"
}

hosts_file_lines() {
    local name
    for name in "${LAB_HOSTS[@]}"; do printf '%s %s\n' "${LAB_ADDRESS[$name]}" "$name"; done
    printf '%s %s\n' "$LAB_VIP" k8s-api "${LAB_ADDRESS[$LAB_REPOSITORY]}" packages.lab
}

install_tree() { # TREE NAME ROOT: copies host/TREE, and replaces @PLACEHOLDERS@ in what was copied
    local tree=$LAB_HOME/host/$1 name=$2 root=$3 state=BACKUP priority=100 file files=()
    [[ $name != "${LAB_BALANCERS[0]}" ]] || { state=MASTER priority=110; }
    while read -r file; do
        install -D -m "$(stat -c %a "$tree/$file")" "$tree/$file" "$root/$file"
        files+=("$root/$file")
    done < <(cd "$tree" && find . -type f | sed 's|^\./||')
    sed -i -e "s|@NAME@|$name|g" -e "s|@ADDRESS@|${LAB_ADDRESS[$name]}|g" -e "s|@NUMBER@|${LAB_ADDRESS[$name]##*.}|g" \
        -e "s|@VIP@|$LAB_VIP|g" -e "s|@NET@|$LAB_NET|g" -e "s|@CONTROLLER@|$LAB_CONTROLLER|g" -e "s|@VRRP_STATE@|$state|g" -e "s|@VRRP_PRIORITY@|$priority|g" \
        -e "s|@EXTERNAL_CLUSTER@|$(initial_cluster "${LAB_ETCD[@]}")|g" -e "s|@ENCRYPTION_KEY@|$(cat "$LAB_STATE/encryption-key")|g" \
        -e "/@HOSTS@/{r /dev/stdin"$'\n'"d}" "${files[@]}" < <(hosts_file_lines)
}

enable_units() { # ROOT UNIT…
    local root=$1 unit wants=$1/etc/systemd/system/multi-user.target.wants dir
    shift
    mkdir -p "$wants"
    for unit in "$@"; do
        for dir in /etc/systemd/system /lib/systemd/system; do
            [[ ! -e $root$dir/$unit.service ]] || { ln -sf "$dir/$unit.service" "$wants/$unit.service" && break; }
        done
        [[ -L $wants/$unit.service ]] || fail "no such unit to enable: $unit.service" "$root" "lab down && lab purge"
    done
}
