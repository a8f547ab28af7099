# Every ssh key, common and overridden; paths relative to the file, to the home, absolute.
format: 1
cluster: { id: over }
ssh:
  user: ops
  port: 2201
  identityFiles: [keys/one, ~/.ssh/two]
  passphraseFile: ./keys/one.pass
  agent: true
  knownHosts: [known, /etc/known]
  become: sudo
  becomePasswordFile: ~/sudo
  connectTimeout: 20s
masters:
  - name: own
    address: 10.0.0.1
    clusterAddress: 192.168.0.1
    ssh:
      user: root
      port: 22
      identityFile: /k/own
      knownHosts: /k/known
      become: none
      connectTimeout: 1m
      hostKeyAlias: own.example
    labels: { rack: r1, example.org/zone: "no", empty: "", number: 12 }
  - { name: common, address: 10.0.0.2 }
  - { name: agent-only, address: 10.0.0.3, ssh: { identityFiles: [], agent: true } }
