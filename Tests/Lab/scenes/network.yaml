# A CNI for the lab, installed as others are: a DaemonSet writes the node's configuration. The hosts have the routes.
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: lab-network, namespace: kube-system }
spec:
  selector: { matchLabels: { app: lab-network } }
  template:
    metadata: { labels: { app: lab-network } }
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 1
      tolerations: [{ operator: Exists }]
      volumes: [{ name: cni, hostPath: { path: /etc/cni/net.d } }]
      containers:
        - name: install
          image: lab.local/workload:1.0
          env: [{ name: ADDRESS, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }]
          volumeMounts: [{ name: cni, mountPath: /cni }]
          command:
            - sh
            - -c
            - |
              case $ADDRESS in
              *:*) pods=fd00:1:0:${ADDRESS##*:}::/64 everywhere=::/0 ;;
              *) pods=10.244.${ADDRESS##*.}.0/24 everywhere=0.0.0.0/0 ;;
              esac
              echo '{"cniVersion": "0.4.0", "name": "lab", "plugins": [{"type": "bridge", "bridge": "cni0", "isGateway": true, "ipam": {
                "type": "host-local", "ranges": [[{"subnet": "'$pods'"}]], "routes": [{"dst": "'$everywhere'"}]}}]}' >/cni/new
              mv /cni/new /cni/10-lab.conflist; trap exit TERM; sleep 2147483647 & wait
