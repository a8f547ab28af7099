# A runbook without `needs`, whose work fails if the drained master has an address of kube-vip, or a client of the VIP.
format: 1
runbook: drain-master
summary: Drain a master, and put it back.
compareHealth: false

inputs:
  host: { type: host, among: masters, required: true, summary: The master. }

stages:
  - name: Drained
    on: "${inputs.host}"
    takeOut: [api]
    steps:
      - uses: shell.run
        with:
          changes: false
          script: |
            sleep 3
            ! { ip -o addr; ss -Htn state established '( sport = :6443 )' | awk '{ print $3 }'; } | grep -E '10[.]77[.]0[.]10[01]'
