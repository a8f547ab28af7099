# A pod that asks the API all the time, and reads the authority only when it starts, as client-go does.
apiVersion: apps/v1
kind: Deployment
metadata: { name: api-user, namespace: demo }
spec:
  selector: { matchLabels: { app: api-user } }
  template:
    metadata: { labels: { app: api-user } }
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 1
      volumes: [{ name: kubectl, hostPath: { path: /usr/bin/kubectl } }]
      containers:
        - name: user
          image: lab.local/workload:1.0
          volumeMounts: [{ name: kubectl, mountPath: /bin/kubectl }]
          command:
            - sh
            - -c
            - |
              cd /var/run/secrets/kubernetes.io/serviceaccount; cp ca.crt /ca.crt; vip=`awk '/k8s-api/ { print $1 }' /etc/hosts`
              while sleep 2; do kubectl -s "https://$vip:6443" --certificate-authority /ca.crt --token "`cat token`" get --raw /api >/dev/null && echo ok; done
