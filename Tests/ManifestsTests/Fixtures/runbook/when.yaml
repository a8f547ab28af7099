format: 1
runbook: when
summary: Conditions that are not one input.
inputs:
  go: { type: boolean, default: false }
stages:
  - { name: a, when: "${inputs.go}", on: masters, steps: [{ uses: shell.run, with: { command: x } }] }
  - { name: b, when: go, on: masters, steps: [{ uses: shell.run, with: { command: x } }] }
  - { name: c, when: "not ${inputs.go}", on: masters, steps: [{ uses: shell.run, with: { command: x } }] }
  - { name: d, when: "${inputs.gone}", on: masters, steps: [{ uses: shell.run, with: { command: x } }] }
