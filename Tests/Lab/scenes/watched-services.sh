# shellcheck shell=dash
# On a master: `start` creates four Services, and a client that asks each about twice a second for at most an hour.
# `stop` prints for how many seconds each gave no answer, and removes them.
export KUBECONFIG=/etc/kubernetes/admin.conf
names='single pair tied guarded'

create() { # NAME REPLICAS NODE_SELECTOR
    kubectl -n watched apply -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: { name: $1 }
spec:
  replicas: $2
  selector: { matchLabels: { app: $1 } }
  template:
    metadata: { labels: { app: $1 } }
    spec:
      nodeSelector: { $3 }
      containers:
        - name: web
          image: lab.local/workload:1.0
          command: [sh, -c, "trap exit TERM; sleep 8; httpd -f -p 8080 & wait"]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 }
END
    kubectl -n watched expose deployment "$1" --port 8080
}

if [ "$1" = start ]; then
    kubectl create namespace watched
    create single 1 ''
    create pair 2 ''
    create tied 1 'kubernetes.io/hostname: worker1'
    create guarded 2 ''
    kubectl -n watched create pdb guarded --selector app=guarded --min-available 1
    for name in $names; do
        kubectl -n watched rollout status "deployment/$name" --timeout 3m
    done
    sleep 3
    for name in $names; do
        address=$(kubectl -n watched get service "$name" -o 'jsonpath={.spec.clusterIP}')
        # shellcheck disable=SC2016 # expanded by the client's shell
        echo 'while sleep 0.5; do curl -s -m 0.5 -o /dev/null "$1:8080"; echo "$? $(date +%s.%N)"; done' >/root/client
        systemd-run --unit "client-$name" -p RuntimeMaxSec=1h -p "StandardOutput=truncate:/root/client-$name" sh /root/client "$address"
    done
else
    for name in $names; do
        systemctl stop "client-$name"
        # A few requests also fail while kube-proxy learns that one of several pods has ended.
        awk -v name="$name" '
            $1 != 0 { failures++; last_failure = $2; next }
            failures >= 8 { down += last_failure - last_answer }
            { failures = 0; last_answer = $2 }
            END { printf "%s %.0f\n", name, down }' "/root/client-$name"
    done
    kubectl delete namespace watched --wait=false >/dev/null
fi
