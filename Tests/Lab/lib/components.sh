# shellcheck shell=bash
# What has versions of its own beside Kubernetes: where the lab finds it, and the tag under which the cluster runs it.
#
# A component is a directory NAME-vX.Y.Z/ in the folder of the releases. If that has none, the lab fetches one, unless it is optional.

declare -rA COMPONENT_PROGRAMS=(
    [etcd]="etcd etcdctl etcdutl" [coredns]=coredns
    [kube-vip]=kube-vip [flannel]="flanneld flannel" [containerd]="containerd containerd-shim-runc-v2 ctr"
)
readonly REQUIRED_COMPONENTS=(etcd coredns)

component_versions_in() { # FOLDER NAME
    local programs
    read -ra programs <<<"${COMPONENT_PROGRAMS[$2]}"
    versions_in "$1" "$2-v" "${programs[@]}"
}

component_folder() { # NAME
    if [[ -n $(component_versions_in "$LAB_KUBERNETES" "$1") ]]; then
        printf '%s\n' "$LAB_KUBERNETES"
    else
        printf '%s\n' "$LAB_RELEASES"
    fi
}

component_versions() { component_versions_in "$(component_folder "$1")" "$1"; } # NAME: the oldest first

component_path() { printf '%s/%s-v%s\n' "$(component_folder "$1")" "$1" "$2"; } # NAME VERSION

newest_path() { component_path "$1" "$(component_versions "$1" | tail -n1)"; } # NAME

expect_component() { # NAME
    [[ -n $(component_versions "$1") ]] || fail "the folder of the releases has no $1" "$LAB_KUBERNETES/$1-vX.Y.Z/" \
        "put its programs there (${COMPONENT_PROGRAMS[$1]}), as Tests/Lab/README.md says"
}

component_tag() { # NAME VERSION: as registry.k8s.io spells it
    if [[ $1 == etcd ]]; then printf '%s-0\n' "$2"; else printf 'v%s\n' "$2"; fi
}

newest_tag() { component_tag "$1" "$(component_versions "$1" | tail -n1)"; } # NAME

wants_old_etcd() { [[ -n ${ROLLBOOK_LAB_OLD_ETCD-} ]]; }

first_etcd() { # the version that a new cluster starts on
    if wants_old_etcd; then component_versions etcd | sed -n 1p; else component_versions etcd | tail -n1; fi
}

default_tags() { # NAME: what the kubeadm of each version asks for
    local version
    for version in "${KUBERNETES_VERSIONS[@]}"; do
        "$LAB_KUBERNETES/v$version/kubeadm" config images list --kubernetes-version "v$version" | sed -n "s|.*/$1:||p"
    done | uniq
}

pinned_tag() { # NAME: nothing if all that kubeadm asks for is at hand, else the newest that is
    local tag version
    if [[ $1 == etcd ]] && wants_old_etcd; then
        component_tag etcd "$(first_etcd)"
        return
    fi
    for tag in $(default_tags "$1"); do
        version=${tag#v}
        [[ ! -d $(component_path "$1" "${version%-*}") || $tag != "$(component_tag "$1" "${version%-*}")" ]] || continue
        newest_tag "$1"
        return
    done
}

ensure_component() { # NAME
    local directory program version
    for directory in "$LAB_KUBERNETES/$1"-v*/; do
        [[ -d $directory ]] || continue
        version=${directory##*/"$1"-v}
        for program in ${COMPONENT_PROGRAMS[$1]}; do
            [[ -x $directory$program ]] || fail "a program of $1 is missing or not executable" "$directory$program" \
                "add it, or remove that directory"
        done
        [[ $("$1_version" "$directory") == "${version%/}" ]] ||
            fail "this $1 does not report the version that its directory names" "$directory" \
                "run $directory$1 --version, and rename the directory"
    done
    [[ -n $(component_versions "$1") ]] || phase "$1 fetched" fetch_component "$1"
    if [[ $1 == etcd && $(component_folder etcd) == "$LAB_RELEASES" && $(component_versions etcd | wc -l) == 1 ]] && wants_old_etcd; then
        phase "an old etcd fetched" fetch_component etcd trixie
    fi
}

fetch_component() { # NAME [DEBIAN'S SUITE]
    local version
    mkdir -p "$LAB_RELEASES"
    begin_download
    "fetch_$1" "$LAB_DOWNLOAD" "${@:2}"
    version=$("$1_version" "$LAB_DOWNLOAD") || fail "the $1 that was fetched does not run on this machine" \
        "$LAB_DOWNLOAD/$1" "put a release of it into $LAB_KUBERNETES/$1-vX.Y.Z/"
    finish_download "$LAB_RELEASES/$1-v$version"
}

etcd_version() { "$1/etcd" --version | sed -n 's/^etcd Version: //p'; } # DIRECTORY

# Debian 13 has 3.5.16, and the way to etcd 3.6 leads through 3.5.26 or later. conda-forge has only 3.4.
fetch_etcd() { # DIRECTORY [SUITE]
    unpack_debian_packages "${2:-unstable}" "$1/unpacked" etcd-server etcd-client
    mv "$1"/unpacked/usr/bin/{etcd,etcdctl,etcdutl} "$1/"
    rm -r "$1/unpacked"
}

coredns_version() { "$1/coredns" --version | sed -n 's/^CoreDNS-//p'; } # DIRECTORY

fetch_coredns() { # DIRECTORY
    local tag
    case $(release_source) in
    conda) conda_programs "$1" coredns coredns ;;
    official)
        tag=$(default_tags coredns | sed -n 1p)
        official_coredns "${tag#v}" "$1"
        ;;
    esac
}

ensure_components() {
    local name tag
    for name in "${REQUIRED_COMPONENTS[@]}"; do
        ensure_component "$name"
        tag=$(pinned_tag "$name")
        [[ -z $tag ]] || { [[ $name == etcd ]] && wants_old_etcd; } ||
            note "$name is pinned to $tag: not all that kubeadm asks for is at hand ($(default_tags "$name" | xargs))"
    done
}

# A controller proves backups with an etcd that is no older than the cluster's.
export_newest_etcd() {
    mkdir -p "$LAB_CACHE/bin"
    ln -sf "$(newest_path etcd)"/{etcd,etcdctl,etcdutl} "$LAB_CACHE/bin/"
}

component_exports() { # for `lab env`: a test that makes a cluster has to name these tags
    local name
    for name in "${REQUIRED_COMPONENTS[@]}"; do
        printf 'export ROLLBOOK_LAB_%s_TAG=%q\n' "${name^^}" "$(newest_tag "$name")"
    done
    printf 'export ROLLBOOK_LAB_ETCD_VERSIONS=%q\n' "$(component_versions etcd | xargs)"
    printf 'export ROLLBOOK_LAB_ETCD_FOLDER=%q\n' "$(component_folder etcd)"
}

conda_tool() { # PROGRAM PACKAGE WHAT: fetches it once, and prints its path
    local folder=$LAB_CACHE/$1
    if [[ ! -x $folder/$1 ]]; then
        command -v micromamba >/dev/null || fail "no $3" "$folder/$1" "put it there, or install micromamba"
        take_lock
        begin_download
        conda_programs "$LAB_DOWNLOAD" "$1" "$2"
        finish_download "$folder"
    fi
    printf '%s\n' "$folder/$1"
}

# The test of a restore from S3 needs `rclone serve s3`, which Debian's rclone lacks.
command_rclone() { conda_tool rclone rclone "rclone 1.65 or later"; }

# Helm 4 applies on the server, so it notices who manages the fields of a restored object.
# Unpacks Debian's ufw on the hosts, switched off. They have no mirror to install it from.
command_ufw() { # HOST…
    local host
    if [[ ! -d $LAB_CACHE/ufw ]]; then
        take_lock
        begin_download
        unpack_debian_packages trixie "$LAB_DOWNLOAD" ufw
        cp -L "$LAB_DOWNLOAD"/usr/share/ufw/{ufw.conf,*.rules} "$LAB_DOWNLOAD/etc/ufw/"
        finish_download "$LAB_CACHE/ufw"
    fi
    for host; do tar -C "$LAB_CACHE/ufw" -c etc usr | command_exec "$host" tar -C / -x; done
}

command_helm() { conda_tool helm 'kubernetes-helm>=4' "Helm 4"; }
