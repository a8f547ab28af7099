# A cluster of IPv6 alone.
format: 1
cluster: { id: six, vip: "fd00:1::100", networks: { nodes: fd00:1::/64, pods: fd00:2::/56, services: fd00:3::/108 } }
masters: [{ name: m1, address: "fd00:1::11" }]
loadBalancers: [{ name: lb1, address: "FD00:1:0::31" }]
