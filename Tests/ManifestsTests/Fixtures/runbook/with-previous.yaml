format: 1
runbook: with-previous
summary: Stages that cannot run together.
stages:
  - { name: One, include: other, withPrevious: true }
  - { name: Two, include: other, withPrevious: soon }
