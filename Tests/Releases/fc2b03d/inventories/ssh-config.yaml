# What the inventory leaves open comes from ~/.ssh/config; an address that is a number keeps its place.
format: 1
cluster: { id: conf }
masters:
  - { name: m1, address: m1.example }
  - { name: m2, address: 10.0.0.2, ssh: { jump: [ops@bastion] } }
  - { name: m3, address: m3.example, ssh: { jump: ["root@[fd00::5]:2200", "root@10.5.5.5"] } }
