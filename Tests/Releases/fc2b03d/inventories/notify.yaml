# Everything that can stand under notify.
format: 1
cluster: { id: prod }
masters:
  - { name: master1, address: 10.1.1.1 }
notify:
  webhooks:
    - url: https://user:word@ops.example.org:8443/hooks/T0K3N?x=1
      secretFile: ~/webhook.key
      on: [start, success, partial, failure]
    - { urlFile: slack.url, preset: slack, runbooks: [nightly-backup, preflight] }
    - { url: "http://[2001:db8::1]/a", preset: slack, secretFile: /k }
  commands:
    - { command: [/usr/local/bin/page, --team, "a b"], on: [failure], runbooks: [nightly-backup] }
  pings:
    - { url: "https://hc-ping.com/x", runbooks: [nightly-backup] }
    - { urlFile: /etc/rollbook/ping.url }
  metricsFile: /var/lib/node-exporter/rollbook-runs.prom
