# shellcheck shell=dash
# On a master: the namespace `owned` has a running database that calls itself Completed, a Deployment of a cluster-wide resource,
# a Service with a node port, and a PVC. `all` creates that; `workloads` does only the work of the two missing operators.
export KUBECONFIG=/etc/kubernetes/admin.conf

define() { # KIND PLURAL SCOPE
    kubectl apply -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: $2.owned.lab }
spec:
  group: owned.lab
  scope: $3
  names: { kind: $1, plural: $2 }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
END
    kubectl wait "crd/$2.owned.lab" --for condition=Established
    echo "{ \"apiVersion\": \"owned.lab/v1\", \"kind\": \"$1\", \"metadata\": { \"name\": \"main\" } }" | kubectl -n owned apply -f -
}
run() { # NAME KIND_OF_OWNER
    uid=$(kubectl -n owned get "$2" main -o 'jsonpath={.metadata.uid}')
    owner="{ apiVersion: owned.lab/v1, kind: $2, name: main, uid: $uid, controller: true }"
    kubectl -n owned create deployment "$1" --image lab.local/workload:1.0 -- sh -c 'trap exit TERM; sleep 100000 & wait'
    kubectl -n owned patch deployment "$1" -p "metadata: { ownerReferences: [$owner] }"
    kubectl -n owned rollout status "deployment/$1" --timeout 2m
}

if [ "$1" = all ]; then
    kubectl create namespace owned
    define Database databases Namespaced
    define Installation installations Cluster
    kubectl -n owned patch database main --subresource status --type merge -p 'status: { status: Completed }'
    kubectl -n owned apply -f - <<END
apiVersion: v1
kind: Service
metadata: { name: front }
spec: { type: NodePort, clusterIP: 10.96.0.77, ports: [{ port: 443, nodePort: 30443 }] }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: owned }
spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /srv/owned } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { volumeName: owned, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
END
fi
run database Database
run driver Installation
