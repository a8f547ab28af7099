# A folder of releases is relative to the inventory, and may end with a slash.
format: 1
cluster: { id: lab, binaries: releases/ }
masters:
  - { name: master1, address: 10.0.0.11 }
