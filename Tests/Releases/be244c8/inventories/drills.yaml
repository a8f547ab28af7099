# A budget above the default limit raises the limit; windows have a time zone.
format: 1
cluster: { id: lab, timeZone: Asia/Seoul }
drills: { budget: 20s, keptBudget: 1m }
masters:
  - { name: master1, address: 10.0.0.11 }
