# shellcheck shell=bash
# What every cluster has: kube-proxy, CoreDNS and the objects of seed/. Each check_NAME
# uses one of them as an application would, and says why if it fails.

readonly ADDON_CHECKS=(proxy dns service secret resource webhook)
declare -rA ADDON_TITLES=(
    [proxy]="kube-proxy is ready on every node"
    [dns]="CoreDNS is ready"
    [service]="a pod reaches the Service sample/hello by name"
    [secret]="the Secret sample/password is there, as applied"
    [resource]="the custom resource sample/first is there"
    [webhook]="the webhook admits and refuses"
)

# kubeadm starts CoreDNS with a Corefile that cannot work here, and puts both pods on the only node there is by then.
adapt_coredns() {
    lab_kubectl replace -f - <"$LAB_HOME/seed/coredns.yaml" || return
    has_workers || lab_kubectl -n kube-system scale deployment/coredns --replicas=1 || return
    make_addons_patient && lab_kubectl -n kube-system rollout restart deployment/coredns
}

# A test may have made the cluster again, without them.
ensure_addons() {
    local master missing log=$LAB_STATE/kubeadm-addons.log
    master=$(first_master)
    missing=$(missing_addons) || exit 1
    [[ -n $missing ]] || return 0
    cluster_configuration "$master" "$(enter_host "$master" kubeadm version -o short)" |
        enter_host "$master" tee /run/kubeadm.yaml >/dev/null
    enter_host "$master" timeout "$LAB_WAIT_PODS" kubeadm init phase addon all --config=/run/kubeadm.yaml \
        >"$log" 2>&1 9>&- || fail "kubeadm could not add $missing: $(grep ^error "$log" | tail -n1)" "$log" "lab up"
    wait_until "CoreDNS has the lab's Corefile" adapt_coredns
}

missing_addons() {
    local found name
    wait_until "the API lists the add-ons" lab_kubectl -n kube-system get daemonsets,deployments -o name
    found=$WAIT_ANSWER
    for name in kube-proxy coredns; do
        grep -qx ".*/$name" <<<"$found" || printf '%s\n' "$name"
    done | xargs
}

wait_until() { # WHAT COMMAND…: its last output is in WAIT_ANSWER
    local deadline=$((SECONDS + LAB_WAIT_PODS))
    until WAIT_ANSWER=$("${@:2}" 2>&1); do
        ((SECONDS < deadline)) ||
            fail "still not true after $LAB_WAIT_PODS s: $1" "${WAIT_ANSWER##*$'\n'}" "lab kubectl get pods -A -o wide"
        sleep "$(patient 1)"
    done
}

apply_sample() {
    # On a slow machine, the sample pods would starve kube-proxy and CoreDNS while those start.
    ! is_patient || wait_until "${ADDON_TITLES[dns]}" check_dns
    [[ -e $LAB_STATE/webhook.crt ]] || make_webhook_certificate
    wait_until "the objects of seed/ are applied" apply_seed workload sample webhook
}

apply_seed() { # NAME…
    local name fewer=()
    # With nowhere to move a pod to, more of the same would only cost time.
    has_workers || fewer=(-e 's/replicas: [0-9]*/replicas: 1/' -e 's/minAvailable: [0-9]*/maxUnavailable: 1/')
    for name in "$@"; do
        sed "${fewer[@]}" -e "s|@CERTIFICATE@|$(base64 -w0 "$LAB_STATE/webhook.crt")|" -e "s|@ETCD_TAG@|$(newest_tag etcd)|" \
            -e "s|@KEY@|$(base64 -w0 "$LAB_STATE/webhook.key")|" "$LAB_HOME/seed/$name.yaml"
        printf -- '---\n'
    done | lab_kubectl apply -f -
}

# Its own authority, as most webhooks have: a rotation of the cluster's does not concern it.
make_webhook_certificate() {
    openssl ecparam -name prime256v1 -genkey -noout -out "$LAB_STATE/webhook.key"
    openssl req -x509 -key "$LAB_STATE/webhook.key" -days 3650 -subj /CN=webhook.sample.svc \
        -addext subjectAltName=DNS:webhook.sample.svc -out "$LAB_STATE/webhook.crt"
}

wait_for_addons() {
    local name
    wait_until "the webhook admits seed/widget.yaml" apply_seed widget
    for name in "${ADDON_CHECKS[@]}"; do wait_until "${ADDON_TITLES[$name]}" "check_$name"; done
}

status_addons() {
    local name answer bad=0
    for name in "${ADDON_CHECKS[@]}"; do
        if answer=$("check_$name" 2>&1); then
            printf 'ok   %s\n' "${ADDON_TITLES[$name]}"
        else
            printf 'NOT  %s: %s\n' "${ADDON_TITLES[$name]}" "${answer##*$'\n'}"
            bad=1
        fi
    done
    return "$bad"
}

expect_answer() { # PATTERN COMMAND…: one line of what it says matches, whatever its exit code and its warnings
    local answer
    answer=$("${@:2}" 2>&1) || true
    ! grep -qE "$1" <<<"$answer" || return 0
    printf '%s\n' "${answer:-no answer}"
    return 1
}

check_proxy() {
    local nodes=$((${#LAB_MASTERS[@]} + ${#LAB_WORKERS[@]}))
    expect_answer "^$nodes ready\$" \
        lab_kubectl -n kube-system get daemonset kube-proxy -o 'jsonpath={.status.numberReady} ready'
}

check_dns() {
    expect_answer '^[1-9][0-9]* ready$' \
        lab_kubectl -n kube-system get deployment coredns -o 'jsonpath={.status.readyReplicas} ready'
}

check_service() {
    expect_answer '^hello$' \
        lab_kubectl -n demo exec daemonset/agent -- timeout "$(patient 5)" wget -qO- http://hello.sample.svc.cluster.local/
}

# Client-side apply repeats the secret in an annotation, where a tool that prints objects can give it away.
check_secret() {
    expect_answer 'password: sample-password' lab_kubectl -n sample apply view-last-applied secret/password -o yaml
}

check_resource() { expect_answer '^3$' lab_kubectl -n sample get widget first -o 'jsonpath={.spec.size}'; }

check_webhook() {
    expect_answer '^widget.sample.lab/trial$' try_widget 1 &&
        expect_answer 'denied the request: a widget is at most of size 10' try_widget 11
}

try_widget() { # SIZE
    sed -e 's/name: first/name: trial/' -e "s/size: 3/size: $1/" "$LAB_HOME/seed/widget.yaml" |
        lab_kubectl create --dry-run=server --validate=false -o name -f -
}
