# A highly available cluster: three masters, three workers, two load balancers that share one virtual address.
#
# To use it, change the id, the addresses and the ssh section. Then check the file with
#
#     rollbook inventory check Inventory/example.yaml
#
# which contacts no host and reports every mistake with its line. Inventory/README.md describes every key, and the defaults
# of those that are left out.

format: 1                           # the version of this file format

cluster:
  id: example                       # permanent: names the cluster's lock and its folder of backups
  topology: stacked                 # etcd runs on the masters; 'external' if it has hosts of its own
  vip: 10.1.1.100                   # the virtual address of the API, carried by one load balancer at a time
  apiPort: 6443                     # the port of the API server behind it
  networks:                         # as given to kubeadm; used to catch addresses that cannot be right
    nodes: 10.1.1.0/24
    pods: 10.244.0.0/16
    services: 10.96.0.0/12

# How to log in. Each host may override any of these in an 'ssh' section of its own; what is left out here comes from
# ~/.ssh/config, as with the ssh command.
ssh:
  user: ops
  port: 22
  identityFile: ~/.ssh/id_ed25519   # relative paths are relative to this file
  knownHosts: ~/.ssh/known_hosts    # unknown or changed host keys stop a run, always
  become: sudo                      # how to become root: sudo (never asks: NOPASSWD), or none
  # becomePasswordFile: ~/.rollbook/sudo   # if sudo does ask; a file with mode 0600
  # passphraseFile: ~/.rollbook/passphrase # if the key has a passphrase and no agent holds it
  # agent: true                            # offer the keys of ssh-agent as well
  # jump: [ops@bastion.example:22]         # the way in, hop by hop
  connectTimeout: 10s

# Hosts are worked on in the order of this file. Names are free, but permanent: journals and backups refer to them.
masters:
  - name: master1
    address: 10.1.1.101
  - name: master2
    address: 10.1.1.102
  - name: master3
    address: 10.1.1.103

workers:
  - name: worker1
    address: 10.1.1.201
    labels: { rack: a }             # free text for your own use
  - name: worker2
    address: 10.1.1.202
    labels: { rack: b }
  - name: worker3
    address: 10.1.1.203
    labels: { rack: c }
    # ssh:                          # for this host only
    #   port: 2222
    #   jump: [lb1]                 # through a host of this file

# Hosts with HAProxy (or nginx) in front of the API servers, and keepalived for the virtual address.
loadBalancers:
  - name: lb1
    address: 10.1.1.11
  - name: lb2
    address: 10.1.1.12

# Ports of the VIP that lead to an ingress controller on the workers.
# ingress:
#   - { port: 80, nodePort: 30080, check: /healthz }
#   - { port: 443, nodePort: 30443 }

# etcd:                             # only with 'topology: external'
#   - { name: etcd1, address: 10.1.1.31 }
#   - { name: etcd2, address: 10.1.1.32 }
#   - { name: etcd3, address: 10.1.1.33 }

# Your own commands around each host that leaves service (Docs/Hooks.md).
# hooks:
#   - name: database
#     hosts: workers
#     duties: [pods]
#     waitFor: { run: /usr/local/bin/replicas-in-sync, timeout: 1h }
#     before: { run: /usr/local/bin/hand-over }

# Where files are on the hosts, if not where kubeadm and Debian put them.
# paths:
#   etcdData: /var/lib/etcd

backup:
  etcd:
    from: all                       # one snapshot of every member, so that they can be compared; or one
  encryption: none                  # none, optional or required; who may decrypt is named by 'recipients'
  # recipients:
  #   - age1…                       # the public key that age-keygen prints
  whenDegraded: store               # if a member is down: store what there is, or refuse
  interval: 24h                     # how often backups are made; older ones raise an alarm
  retention:                        # the newest good backup and 'minGood' good ones stay, whatever the counts say
    last: 3
    daily: 7
    weekly: 5
    monthly: 12
    minGood: 3

# Where to send notifications when runs start, succeed or fail (Docs/Notifications.md).
# notify:
#   webhooks:
#     - { url: "https://ops.example.org/rollbook", secretFile: /etc/rollbook/webhook.key }
#     - { urlFile: /etc/rollbook/slack.url, preset: slack, on: [failure, partial, success] }
#   commands:
#     - { command: [/usr/local/bin/page, --team, platform], on: [failure], runbooks: [nightly-backup] }
#   pings:
#     - { url: "https://hc-ping.com/your-check", runbooks: [nightly-backup] }
#   metricsFile: /var/lib/prometheus/node-exporter/rollbook-runs.prom
