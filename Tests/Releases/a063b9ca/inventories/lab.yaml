# The inventory of the practice cluster, as `Tests/Lab/lab up` writes it into the lab's state folder. There identityFile and knownHosts
# are absolute paths; eval "$(Tests/Lab/lab env)" sets ROLLBOOK_INVENTORY to that file. This copy is for reading.
format: 1
cluster:
  id: lab
  topology: stacked
  vip: 10.77.0.100
  apiPort: 6443
  networks:
    nodes: 10.77.0.0/24
    pods: 10.244.0.0/16
    services: 10.96.0.0/12
ssh:
  user: ops
  port: 22
  identityFile: ./.lab/id_ed25519
  knownHosts: ./.lab/known_hosts
  become: sudo
masters:
  - { name: master1, address: 10.77.0.11 }
  - { name: master2, address: 10.77.0.12 }
  - { name: master3, address: 10.77.0.13 }
workers:
  # Their firewall drops ssh from the controller; the way in leads through lb1.
  - name: worker1
    address: 10.77.0.21
    ssh:
      jump: [lb1]
  - name: worker2
    address: 10.77.0.22
    ssh:
      jump: [lb1]
loadBalancers:
  - { name: lb1, address: 10.77.0.31 }
  - { name: lb2, address: 10.77.0.32 }
backup:
  etcd:
    from: all
  retention: { last: 3, daily: 7, weekly: 5, monthly: 12, minGood: 3 }
