# Machines that several groups list, by the same name, another name, or the name alone.
format: 1
cluster: { id: lab, vip: 10.0.0.100, loadBalancerPort: 8443 }
ssh: { user: 'CORP\svc', jump: [LB2] }
loadBalancers:
  - { name: lb1, address: 10.0.0.1, labels: { rack: a } }
  - M2
  - { name: lb2, address: 10.0.0.9, ssh: { user: svc@corp.example } }
masters:
  - { name: M1, address: 10.0.0.1, clusterAddress: 10.1.0.1 }
  - { name: m2, address: "FD00::0002" }
  - { name: m3, address: 10.0.0.3, ssh: { port: 2203 } }
workers:
  - { name: w1, address: 10.0.0.21 }
etcd: [m1, m2, w1]
