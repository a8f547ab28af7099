scrape_configs:
  - job_name: rollbook-sample-store
    static_configs:
      - { targets: ['10.0.1.1:2381'], labels: { cluster: 'sample', part: etcd, host: 'master1' } }
      - { targets: ['10.0.1.2:2381'], labels: { cluster: 'sample', part: etcd, host: 'master2' } }
      - { targets: ['10.0.1.3:2381'], labels: { cluster: 'sample', part: etcd, host: 'master3' } }
  - job_name: rollbook-sample-api-server
    static_configs:
      - { targets: ['10.0.1.1:6443'], labels: { cluster: 'sample', part: api-server, host: 'master1' } }
      - { targets: ['10.0.1.2:6443'], labels: { cluster: 'sample', part: api-server, host: 'master2' } }
      - { targets: ['10.0.1.3:6443'], labels: { cluster: 'sample', part: api-server, host: 'master3' } }
    scheme: https
    tls_config: { ca_file: '/etc/it''s/ca.crt' }
    authorization: { credentials_file: '/etc/it''s/token' }
  - job_name: rollbook-sample-scheduler
    static_configs:
      - { targets: ['10.0.1.1:10259'], labels: { cluster: 'sample', part: scheduler, host: 'master1' } }
      - { targets: ['10.0.1.2:10259'], labels: { cluster: 'sample', part: scheduler, host: 'master2' } }
      - { targets: ['10.0.1.3:10259'], labels: { cluster: 'sample', part: scheduler, host: 'master3' } }
    scheme: https
    tls_config: { insecure_skip_verify: true }
    authorization: { credentials_file: '/etc/it''s/token' }
  - job_name: rollbook-sample-controller-manager
    static_configs:
      - { targets: ['10.0.1.1:10257'], labels: { cluster: 'sample', part: controller-manager, host: 'master1' } }
      - { targets: ['10.0.1.2:10257'], labels: { cluster: 'sample', part: controller-manager, host: 'master2' } }
      - { targets: ['10.0.1.3:10257'], labels: { cluster: 'sample', part: controller-manager, host: 'master3' } }
    scheme: https
    tls_config: { insecure_skip_verify: true }
    authorization: { credentials_file: '/etc/it''s/token' }
  - job_name: rollbook-sample-load-balancer
    static_configs:
      - { targets: ['10.0.3.1:8405'], labels: { cluster: 'sample', part: load-balancer, host: 'lb1' } }
      - { targets: ['10.0.3.2:8405'], labels: { cluster: 'sample', part: load-balancer, host: 'lb2' } }
  - job_name: rollbook-sample-controller
    static_configs:
      - { targets: ['10.0.0.5:9100'], labels: { rollbook: 'sample' } }
    metric_relabel_configs:
      - { action: keep, source_labels: [__name__, cluster], regex: 'rollbook_.*;sample' }
---
groups:
  - name: rollbook-sample
    rules:
      - alert: EtcdMemberDown
        expr: 'max by (cluster, host) (((up{cluster="sample",part=~"etcd"} == 0 and max_over_time(up{cluster="sample",part=~"etcd"}[7d]) == 1) unless on (host) rollbook_health_etcd_member_healthy{cluster="sample"} == 1) or rollbook_health_etcd_member_healthy{cluster="sample"} == 0)'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The etcd member on {{ $labels.host }} is down.'
          next: 'rollbook health'
      - alert: EtcdNoLeader
        expr: 'max by (cluster, host) (etcd_server_has_leader{cluster="sample"} == 0)'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The etcd member on {{ $labels.host }} knows no leader.'
          next: 'rollbook health'
      - alert: EtcdHighCommitDurations
        expr: 'histogram_quantile(0.99, sum by (cluster, host, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{cluster="sample"}[5m]))) > 0.25'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '1 % of etcd''s commits on {{ $labels.host }} take more than 250 ms.'
          next: 'rollbook plan preflight --only etcd-disk'
      - alert: EtcdHighFsyncDurations
        expr: 'histogram_quantile(0.99, sum by (cluster, host, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cluster="sample"}[5m]))) > 0.5'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '1 % of etcd''s syncs on {{ $labels.host }} take more than 500 ms.'
          next: 'rollbook plan preflight --only etcd-disk'
      - alert: EtcdFrequentElections
        expr: 'max by (cluster) (increase(etcd_server_leader_changes_seen_total{cluster="sample"}[15m]) >= 5)'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'etcd has had five leaders or more in 15 minutes.'
          next: 'rollbook plan preflight --only etcd-disk --only reachability'
      - alert: EtcdProposalsFailing
        expr: 'max by (cluster, host) (increase(etcd_server_proposals_failed_total{cluster="sample"}[5m]) > 0)'
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'etcd''s proposals keep failing on {{ $labels.host }}.'
          next: 'rollbook health'
      - alert: EtcdDatabaseNearQuota
        expr: 'max by (cluster, host) (etcd_mvcc_db_total_size_in_bytes{cluster="sample"} / etcd_server_quota_backend_bytes{cluster="sample"} or rollbook_health_etcd_database_bytes{cluster="sample"} / rollbook_health_etcd_quota_bytes{cluster="sample"}) > 0.8'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'etcd''s database on {{ $labels.host }} is above 80 % of its quota.'
          next: 'rollbook plan etcd-maintenance'
      - alert: ClusterDown
        expr: 'max by (cluster) (rollbook_health_verdict{cluster="sample",verdict=~"down"} == 1)'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster does not work.'
          next: 'rollbook health'
      - alert: ClusterDegraded
        expr: 'max by (cluster) (rollbook_health_verdict{cluster="sample",verdict=~"degraded|unknown"} == 1)'
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Something is down or wrong, or could not be looked at.'
          next: 'rollbook health'
      - alert: APIServerDown
        expr: 'max by (cluster, host) (((up{cluster="sample",part=~"api-server"} == 0 and max_over_time(up{cluster="sample",part=~"api-server"}[7d]) == 1) unless on (host) rollbook_health_api_server_ready{cluster="sample"} == 1) or rollbook_health_api_server_ready{cluster="sample"} == 0)'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The API server on {{ $labels.host }} does not serve.'
          next: 'rollbook health'
      - alert: APIServerErrors
        expr: 'sum by (cluster, host) (rate(apiserver_request_total{cluster="sample",component="apiserver",code=~"5.."}[5m])) / sum by (cluster, host) (rate(apiserver_request_total{cluster="sample",component="apiserver"}[5m])) > 0.05'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The API server on {{ $labels.host }} fails more than 5 % of its requests.'
          next: 'rollbook health'
      - alert: SchedulerDown
        expr: 'max by (cluster, host) ((up{cluster="sample",part=~"scheduler"} == 0 and max_over_time(up{cluster="sample",part=~"scheduler"}[7d]) == 1) unless on () rollbook_health_verdict{cluster="sample",verdict="well"} == 1)'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The scheduler on {{ $labels.host }} is down.'
          next: 'rollbook health'
      - alert: ControllerManagerDown
        expr: 'max by (cluster, host) ((up{cluster="sample",part=~"controller-manager"} == 0 and max_over_time(up{cluster="sample",part=~"controller-manager"}[7d]) == 1) unless on () rollbook_health_verdict{cluster="sample",verdict="well"} == 1)'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The controller manager on {{ $labels.host }} is down.'
          next: 'rollbook health'
      - alert: LoadBalancerDown
        expr: 'max by (cluster, host) (((up{cluster="sample",part=~"load-balancer"} == 0 and max_over_time(up{cluster="sample",part=~"load-balancer"}[7d]) == 1) unless on (host) rollbook_health_load_balancer_serves{cluster="sample"} == 1) or rollbook_health_load_balancer_serves{cluster="sample"} == 0)'
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'The load balancer {{ $labels.host }} does not serve.'
          next: 'rollbook plan preflight --only load-balancer'
      - alert: VIPDown
        expr: 'max by (cluster) (rollbook_health_vip_answers{cluster="sample"} == 0)'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'No API server answers through the VIP.'
          next: 'rollbook plan preflight --only vip'
      - alert: VIPOnSeveralHosts
        expr: 'max by (cluster) (rollbook_health_vip_holders{cluster="sample"} > 1)'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Several hosts hold the VIP.'
          next: 'rollbook plan preflight --only vip'
      - alert: CertificateEndsSoon
        expr: '(max by (cluster) (rollbook_health_certificate_expiry_timestamp_seconds{cluster="sample"}) - time()) / 86400 < 30'
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'A certificate of the masters expires within 30 days.'
          next: 'rollbook plan certificates-renew'
      - alert: CertificateEndsThisWeek
        expr: '(max by (cluster) (rollbook_health_certificate_expiry_timestamp_seconds{cluster="sample"}) - time()) / 86400 < 7'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'A certificate of the masters expires within 7 days.'
          next: 'rollbook plan certificates-renew'
      - alert: BackupTooOld
        expr: 'time() - max by (cluster) (max_over_time(rollbook_health_backup_timestamp_seconds{cluster="sample"}[7d])) > max by (cluster) (rollbook_health_backup_max_age_seconds{cluster="sample"})'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The last verified backup is too old.'
          next: 'rollbook runs --runbook nightly-backup'
      - alert: HostSilent
        expr: 'max by (cluster, host) (rollbook_health_host_answers{cluster="sample"} == 0)'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.host }} does not answer over SSH.'
          next: 'rollbook health'
      - alert: MetricsUnreachable
        expr: 'max by (cluster, host) ((up{cluster="sample",part=~".+"} == 0 and max_over_time(up{cluster="sample",part=~".+"}[7d]) == 1) and on () rollbook_health_verdict{cluster="sample",verdict="well"} == 1)'
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'The cluster is healthy, but Prometheus cannot read metrics of {{ $labels.host }} any more.'
          next: 'see Status, Targets in Prometheus'
      - alert: HealthNotWritten
        expr: 'time() - max by (cluster) (max_over_time(rollbook_health_timestamp_seconds{cluster="sample"}[7d])) > 600 or (absent(rollbook_health_timestamp_seconds{cluster="sample"}) and on () up{rollbook="sample"} == 1)'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'rollbook health has written no metrics for ten minutes, so most of these alerts are blind.'
          next: 'on the admin machine: systemctl status rollbook-health-sample'
---
# rollbook run control-plane-settings --settings settings.yaml
format: 1
# These two keep asking the API server who may read their metrics.
scheduler:
  flags: { bind-address: '0.0.0.0' }
controllerManager:
  flags: { bind-address: '0.0.0.0' }
# This port has metrics and health only, without a login; etcd's data stays behind client certificates.
etcd:
  flags: { listen-metrics-urls: 'http://0.0.0.0:2381' }
---
# An account that may read /metrics and nothing else. Its Secret gets ca.crt and token.
apiVersion: v1
kind: ServiceAccount
metadata: { name: rollbook-metrics, namespace: 'monitoring' }
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: { name: rollbook-metrics, namespace: 'monitoring', annotations: { kubernetes.io/service-account.name: rollbook-metrics } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: rollbook-metrics }
rules: [{ nonResourceURLs: [/metrics], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: rollbook-metrics }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: rollbook-metrics }
subjects: [{ kind: ServiceAccount, name: rollbook-metrics, namespace: 'monitoring' }]
