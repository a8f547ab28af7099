# kube-vip gives this Service the address that it names.
apiVersion: v1
kind: Service
metadata:
  name: hello-outside
  namespace: sample
  annotations: { kube-vip.io/loadbalancerIPs: 10.77.0.101 }
spec:
  type: LoadBalancer
  selector: { app: hello }
  ports: [{ port: 80, targetPort: 8080 }]
