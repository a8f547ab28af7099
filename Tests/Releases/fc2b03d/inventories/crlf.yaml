# Windows line ends and a byte order mark.
format: 1
cluster: { id: lab }
masters:
  - { name: master1, address: 10.77.0.11 }
