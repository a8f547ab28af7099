# shellcheck shell=dash
# On a master: has the leading controller manager sign a request, and verifies the certificate with this master's CA.
export KUBECONFIG=/etc/kubernetes/admin.conf
request=$(openssl req -new -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=lab 2>/dev/null | base64 -w 0)
kubectl create -f - <<END
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: { name: lab }
spec: { request: $request, signerName: kubernetes.io/kube-apiserver-client, usages: [client auth] }
END
kubectl certificate approve lab
kubectl wait csr/lab --for 'jsonpath={.status.certificate}' --timeout 90s
kubectl get csr lab -o 'jsonpath={.status.certificate}' | base64 -d | openssl verify -CAfile /etc/kubernetes/pki/ca.crt
kubectl delete csr lab
