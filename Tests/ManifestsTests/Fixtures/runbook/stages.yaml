# Stages that contradict themselves.
format: 1
runbook: r
summary: s
stages:
  - { name: Both, on: all, serial: 1, parallel: 2, steps: [] }
  - { name: Included, include: other, on: all, steps: [], gate: [] }
  - { name: Include name, include: ../other }
  - { on: all, steps: [] }
  - { name: Nowhere, steps: [] }
  - { name: Nothing, on: all }
  - { name: Both, on: all, steps: [] }
  - { name: Pace, on: all, serial: [1, 0, 150%, 5x, "20%"], steps: [] }
  - { name: Pace 2, on: all, serial: [], steps: [] }
  - { name: Pace 3, on: all, parallel: false, steps: [] }
  - { name: Failure, on: all, onFailure: retry, steps: [] }
  - { name: Extra, on: all, steps: [], onFialure: hold, unless: always }
  - { name: Budget, on: all, maxFailures: 100%, steps: [] }
  - { name: Budget 2, on: all, maxFailures: 0, steps: [] }
  - { name: Budget 3, on: all, maxFailures: 10%, onFailure: continue, steps: [] }
