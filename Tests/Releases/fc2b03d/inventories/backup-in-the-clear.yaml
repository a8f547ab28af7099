# Recipients without encryption.
format: 1
cluster: { id: lab }
backup: { recipients: [age1qqqsyqcyq5rqwzqfpg9scrgwpugpzysnzs23v9ccrydpk8qarc0savhh7m], metricsFile: ~/rollbook.txt }
masters:
  - { name: master1, address: 10.77.0.11 }
