# kubeadm's Corefile without `disable` in `cache`, which an old CoreDNS does not know, and without `forward` and
# `loop`, because the hosts have no name server. An upgrade keeps a Corefile that is not kubeadm's default.
apiVersion: v1
kind: ConfigMap
metadata: { name: coredns, namespace: kube-system }
data:
  Corefile: |
    .:53 {
        errors
        health {
           lameduck 5s
        }
        ready
        kubernetes cluster.local in-addr.arpa ip6.arpa {
           pods insecure
           fallthrough in-addr.arpa ip6.arpa
           ttl 30
        }
        prometheus :9153
        cache 30
        reload
        loadbalance
    }
