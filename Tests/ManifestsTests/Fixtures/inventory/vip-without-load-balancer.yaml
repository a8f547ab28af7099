# kube-vip, or a device that is not in the inventory, carries this VIP.
format: 1
cluster: { id: lab, vip: 10.77.0.100 }
masters:
  - { name: master1, address: 10.77.0.11 }
