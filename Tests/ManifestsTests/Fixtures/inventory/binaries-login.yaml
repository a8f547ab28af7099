# A URL with a login would get into plans, and into the process lists of hosts.
format: 1
cluster: { id: lab, binaries: "https://ops:word@mirror.example/release" }
masters:
  - { name: master1, address: 10.0.0.11 }
