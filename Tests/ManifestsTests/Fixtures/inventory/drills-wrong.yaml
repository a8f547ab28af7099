# A drill would be aborted within its budget; a budget is out of range; a key is misspelled.
format: 1
cluster: { id: lab }
drills:
  budget: 5s
  limit: 2s
  keptBudget: 1h
  limt: 3s
masters:
  - { name: master1, address: 10.0.0.11 }
