# kubeadm copies every `*_proxy` variable of its environment into the manifests of the control plane. These functions give it the
# variables that the manifests have, in place of the host's.

# KUBEADM'S-FOLDER: prints NAME=VALUE for each proxy variable that all three manifests have, because kubeadm gives all the same.
manifest_proxies() {
    local variables program found
    variables=
    for program in kube-apiserver kube-controller-manager kube-scheduler; do
        grep -qsi '_proxy' "$1/manifests/$program.yaml" || return 0
        # kubectl only parses the file.
        found=$(timeout 20 kubectl patch --local --type=merge -p '{}' -f "$1/manifests/$program.yaml" \
            -o 'jsonpath={range .spec.containers[0].env[*]}{.name}={.value}{"\n"}{end}') || return 1
        variables=$(printf '%s\n' "$variables"; printf '%s\n' "$found" | sort -u)
    done
    printf '%s\n' "$variables" | awk 'tolower($0) ~ /^[a-z0-9_]*_proxy=./ && ++count[$0] == 3'
}

# Prints the names of the proxy variables in the environment.
host_proxies() { awk 'BEGIN { for (name in ENVIRON) if (tolower(name) ~ /^[a-z0-9_]*_proxy$/) print name }'; }

# LINES: replaces the proxy variables of the environment by these.
use_proxies() {
    local proxy
    for proxy in $(host_proxies); do unset "$proxy"; done
    while IFS= read -r proxy; do
        [ -z "$proxy" ] || export "${proxy?}"
    done <<TEXT
$1
TEXT
}
