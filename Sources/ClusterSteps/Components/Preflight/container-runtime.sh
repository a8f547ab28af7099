# Read-only: the fact `host.runtime`, parsed by ContainerRuntime.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Basics/time-limit.sh
. Access/Kubernetes/kubelet-files.sh
. Access/Kubernetes/program-version.sh
read_kubelet
echo '[kubelet]'; command -v kubelet >/dev/null && { echo installed; program_version kubelet; }
echo '[configuration]'; [ -e /var/lib/kubelet/config.yaml ] && echo present
for key in containerRuntimeEndpoint cgroupDriver; do kubelet_setting "$key" "$key: "; done
echo '[flags]'
for flag in container-runtime-endpoint cgroup-driver; do kubelet_flag "$flag" "--$flag="; done
sockets=
for socket in /run/containerd/containerd.sock /run/crio/crio.sock /run/cri-dockerd.sock; do
    [ -S "$socket" ] && sockets="$sockets $socket"
done
echo '[sockets]'; for socket in $sockets; do echo "$socket"; done
echo '[crictl]'
set -- $sockets
[ $# -le 2 ] && command -v crictl >/dev/null && for socket in $sockets; do
    if said=$(limited 10 crictl --runtime-endpoint "unix://$socket" --timeout $((2 * ${timeout_factor:-1}))s version 2>&1); then
        echo "$socket answers $(echo "$said" | sed -n 's/^RuntimeVersion:[[:space:]]*//p')"
    else
        echo "$socket silent $(echo "$said" | tail -n 1)"
    fi
done
# Without crictl, containerd's own client tells whether its CRI plugin has loaded.
socket=/run/containerd/containerd.sock
if ! command -v crictl >/dev/null && [ -S "$socket" ] && command -v ctr >/dev/null; then
    if ! said=$(GOMAXPROCS=1 timeout 10 ctr --address "$socket" --connect-timeout $((2 * ${timeout_factor:-1}))s plugins list 2>&1); then
        echo "$socket silent $(echo "$said" | tail -n 1)"
    elif with_input "$said" grep -Eq '^io\.containerd\.grpc\.v1 +cri .* ok *$'; then
        echo "$socket answers"
    else
        echo "$socket without-cri"
    fi
fi
echo '[units]'
capture 10 systemctl show kubelet.service containerd.service crio.service cri-docker.service -p Id,LoadState,ActiveState,UnitFileState
[ -z "$captured" ] || with_lines "$captured" printf '%s %s %s %s\n'
echo '[containerd]'
# LINE…
print_cgroup_settings() {
    local line
    for line; do
        case $line in
        *runtimes.*.*.options\]*) ;;
        *runtimes.*.options\]* | *SystemdCgroup* | *default_runtime_name*) printf ': %s\n' "$line" ;;
        esac
    done
}
if command -v containerd >/dev/null; then
    program_version containerd
    capture 10 containerd config dump
    with_lines "$captured" print_cgroup_settings
fi
echo '[crio]'
command -v crio >/dev/null && { limited 10 crio --version | sed -n 1,3p
    cat /etc/crio/crio.conf /etc/crio/crio.conf.d/* | grep -E '^[[:space:]]*cgroup_manager[[:space:]]*='; } 2>/dev/null
echo '[docker]'; command -v docker >/dev/null && timeout 1 docker info -f '{{.CgroupDriver}}' 2>/dev/null
echo '[end]'
