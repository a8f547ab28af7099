# shellcheck shell=sh
# One fault for `health` to find: $1 its name, $2 `make` or `undo`, $3 an address for some. HealthFaultTests says on which hosts each is played.
cd /etc/kubernetes 2>/dev/null || :
export KUBECONFIG=/etc/kubernetes/admin.conf
name=$1 action=$2

unit() { if [ "$action" = make ]; then systemctl stop "$1"; else systemctl start "$1"; fi; }
park() { if [ "$action" = make ]; then mv "manifests/$1.yaml" /root/; else mv "/root/$1.yaml" manifests/; fi; }
# FILE SED: the file is replaced whole, and from outside its folder, where the kubelet would take a copy for a pod.
edit() {
    if [ "$action" = make ]; then
        cp -p "$1" /root/unedited
        sed "$2" "$1" >/root/edited
        mv /root/edited "$1"
    else
        mv /root/unedited "$1"
    fi
}
# MATCH [HOOK]
reject() {
    if [ "$action" = make ]; then
        nft "table ip fault { chain out { type filter hook ${2:-output} priority -200; $1 drop; }; }"
    else
        nft delete table ip fault
    fi
}
scale() { if [ "$action" = make ]; then replicas=0; else replicas=2; fi; kubectl -n "$1" scale deployment "$2" --replicas=$replicas; }
objects() { if [ "$action" = make ]; then kubectl apply -f -; else kubectl delete --now -f -; fi; }
# NAMESPACE CONTAINER [SPEC]
pod() {
    objects <<POD
{ apiVersion: v1, kind: Pod, metadata: { name: faulty, namespace: $1 }, spec: { containers: [{ name: it, $2 }], ${3:-nodeName: worker1} } }
POD
}
image='image: lab.local/workload:1.0'

case $name in
kubelet | containerd | haproxy | keepalived | ssh) unit "$name" ;;
no-scheduler) park kube-scheduler ;;
no-etcd) park etcd ;;
scheduler-flag) edit manifests/kube-scheduler.yaml 's/--leader-elect=true/--no-such-flag=1/' ;;
api-flag) edit manifests/kube-apiserver.yaml 's/--allow-privileged=true/--no-such-flag=1/' ;;
no-election) edit manifests/kube-scheduler.yaml 's/--leader-elect=true/--leader-elect=false/' ;;
frozen-controllers) if [ "$action" = make ]; then pkill -STOP -f '^kube-controller-manager'; else pkill -CONT -f '^kube-controller-manager'; fi ;;
kubelet-config)
    edit /var/lib/kubelet/config.yaml 's/^cgroupDriver:.*/cgroupDriver: [/'
    systemctl restart kubelet
    ;;
one-master) edit kubelet.conf 's|server: .*|server: https://10.77.0.11:6443|' ;;
unlisted-master) edit /etc/haproxy/conf.d/10-kubernetes-api.cfg '/server master3/d' ;;
no-dns) scale kube-system coredns ;;
no-webhook) scale sample webhook ;;
dns-blocked) reject 'ip daddr 10.96.0.10' ;;
service-blocked) reject 'ip daddr 10.96.0.1' ;;
dns-pod-blocked) reject "ip daddr $3 udp dport 53" postrouting ;;
no-cni) if [ "$action" = make ]; then mv /usr/lib/cni/bridge /root/; else mv /root/bridge /usr/lib/cni/; fi ;;
new-pods)
    for node in worker1 worker2; do
        objects <<POD
{ apiVersion: v1, kind: Pod, metadata: { name: new-$node, namespace: sample },
  spec: { nodeName: $node, containers: [{ name: it, $image, command: [sleep, "9999"] }] } }
POD
    done
    ;;
no-forwarding) reject 'ip saddr 10.244.0.0/16 ip daddr 10.244.0.0/16' forward ;;
own-vip) if [ "$action" = make ]; then verb=add; else verb=del; fi; ip address $verb "$3/32" dev "$(ip -o route show 10.77.0.0/24 | cut -d ' ' -f 3)" ;;
no-aggregated)
    objects <<API
{ apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: { name: v1.gone.example },
  spec: { group: gone.example, version: v1, groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true,
          service: { namespace: sample, name: gone } } }
API
    ;;
too-large) pod sample "$image, resources: { requests: { cpu: 500 } }" 'restartPolicy: Always' ;;
no-image) pod kube-system 'image: lab.local/missing:1.0' ;;
crash-loop) pod kube-system "$image, command: [sh, -c, 'exit 3']" ;;
out-of-memory) pod kube-system "$image, command: [dd, if=/dev/zero, of=/dev/null, bs=200M], resources: { limits: { memory: 32Mi } }" ;;
# As node-problem-detector reports it.
read-only-disk)
    if [ "$action" = make ]; then status=True; else status=False; fi
    kubectl patch node worker2 --subresource=status -p '{"status":{"conditions":[{"type":"ReadonlyFilesystem","status":"'$status'"}]}}'
    ;;
dns-on-master)
    if [ "$action" = make ]; then place='"master1"'; else place=null; fi
    kubectl -n kube-system patch deployment coredns -p '{"spec":{"template":{"spec":{"nodeName":'"$place"'}}}}'
    kubectl -n kube-system rollout status deployment coredns --timeout=120s
    # The next test must not pick one of the old pods.
    timeout 60 sh -c 'while kubectl -n kube-system get pods -l k8s-app=kube-dns | grep -q Terminating; do sleep 1; done'
    ;;
*) echo "there is no fault $name" >&2; exit 1 ;;
esac
