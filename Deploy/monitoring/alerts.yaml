# Prometheus alert rules. The runbooks are in Docs/Reference/Alerts.md; the tests are in alerts-test.yaml.
# Page on `critical`, and handle `warning` the same day.
groups:
  - name: carillon
    rules:
      - alert: CarillonStatesLate
        # The health condition excludes lag that affects only individual devices.
        expr: |
          carillon_newest_unsent_age_seconds > 15 and on (job, instance)
            carillon_trouble{severity="unhealthy",
              reason=~"states-late|budget-short|events-.+|channels-missing|apns-serves-nothing|apns-cut-off"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "An update on {{ $labels.instance }} has waited {{ $value }} s for APNs to accept it"
      - alert: CarillonNodeDown
        expr: up{job="carillon"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down or cannot be scraped"
      - alert: CarillonNodeMissing
        # A pod that is pending or deleted is no target and has no `up`, so this asks its peers.
        expr: count by (job) (carillon_trouble{reason="node-silent"} > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A node does not respond to its peers; carillon status names it"
      - alert: CarillonClusterGone
        expr: absent(up{job="carillon"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no node of {{ $labels.job }}"
      - alert: CarillonClusterReplaced
        expr: |
          max by (job) (max_over_time((carillon_cluster_fingerprint > 0)[6h:1m]))
            != min by (job) (min_over_time((carillon_cluster_fingerprint > 0)[6h:1m]))
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.job }} have founded a new, empty cluster; restore a backup"
      - alert: CarillonShardsUnserved
        # Nodes are scraped at different moments, so the sum also falls short while a rolling restart moves shards.
        # It counts once a node confirms it, or after five minutes.
        expr: |
          sum by (job) (carillon_cluster_shards_active) < 4097 and on (job) (
            carillon_trouble{reason=~"shards-.+|coordinator-missing|lease-missing|cluster-unmade|names-unknown"} > 0
              or max_over_time(sum by (job) (carillon_cluster_shards_active)[5m:15s]) < 4097)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value }} of 4097 shards are available; updates on the rest are not being sent"
      - alert: CarillonAPNsFails
        expr: carillon_apns_failing_seconds > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "APNs requests from {{ $labels.instance }} have been failing for {{ $value }} s"
      - alert: CarillonAPNsRefuses
        expr: |
          sum by (job) (rate(carillon_apns_requests_total{status!~"200|410|429"}[5m]))
            / sum by (job) (rate(carillon_apns_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "APNs is rejecting {{ $value | humanizePercentage }} of all requests"
      - alert: CarillonProviderTokenOld
        expr: carillon_provider_token_age_seconds > 3300
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The provider token is {{ $value }} s old; APNs rejects it at 3600 s"
      - alert: CarillonDiskFails
        expr: |
          rate(carillon_store_failed_commits_total[5m]) > 0
            or on (job, instance) carillon_trouble{reason=~"disk-failing|directory-gone|database-damaged"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Disk writes are failing on {{ $labels.instance }}, or its database is corrupt"
      - alert: CarillonDiskFilling
        expr: |
          carillon_trouble{reason="disk-filling"} > 0
            or on (job, instance) predict_linear(carillon_store_free_bytes[6h], 86400) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, or will be within a day"
      - alert: CarillonDescriptorsRunOut
        expr: carillon_open_fds / carillon_max_fds >= 0.9
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its file descriptors open"
      - alert: CarillonMemoryShort
        expr: count by (job, instance) (carillon_trouble{reason=~"memory-short|memory-full|memory-pressure"} > 0)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its memory limit"
      - alert: CarillonMemoryFull
        expr: count by (job) (carillon_trouble{reason="memory-full"} > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster is short of memory and refuses new devices, tokens and keys"
      - alert: CarillonLimitNear
        expr: max by (job, limit, holder) (carillon_limit_used / carillon_limit_ceiling) >= 0.8
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The limit {{ $labels.limit }} is {{ $value | humanizePercentage }} full; run carillon status"
      - alert: CarillonAppPaused
        expr: count by (job) (carillon_trouble{reason="app-paused"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An app is paused and sends no pushes; run carillon status"
      - alert: CarillonPhonesRefused
        expr: count by (job) (carillon_trouble{reason="phones-refused"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The phone listener is turning phones away"
      - alert: CarillonTokenExpires
        expr: count by (job) (carillon_trouble{reason="token-ends"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "An HTTP token expires within a month, or has expired; carillon status names it"
      - alert: CarillonCertificateExpires
        expr: count by (job) (carillon_trouble{reason=~"certificate-ends|certificate-expired"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "An HTTPS certificate expires soon, or has expired"
      - alert: CarillonCopiesMissing
        expr: sum by (job) (carillon_cluster_copies_short) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards are under-replicated"
      - alert: CarillonTrouble
        expr: sum by (job, reason) (carillon_trouble{severity="unhealthy"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Health condition {{ $labels.reason }} is active; run carillon status"
      - alert: CarillonConfigurationsDiffer
        # The delay allows for a rolling configuration change.
        expr: |
          count by (job) (count_values by (job) ("fingerprint", carillon_configuration_fingerprint > 0)) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The nodes run with {{ $value }} different configurations"
      - alert: CarillonStartsWithoutToken
        # carillon status shows the affected apps and attributes types.
        expr: sum by (job) (carillon_trouble{reason="starts-silent"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No update tokens are being registered after starts of {{ $value }} attributes types"
      - alert: CarillonAcksSlow
        expr: |
          histogram_quantile(0.99, sum by (job, le) (rate(carillon_ack_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "p99 acknowledgment latency is {{ $value | humanizeDuration }}"
      - alert: CarillonRequestsRefused
        expr: sum by (job) (increase(carillon_requests_refused_total[10m])) >= 10
        labels: {severity: warning}
        annotations:
          summary: "Carillon is refusing requests; run carillon log --failed --since 1h"
      - alert: CarillonActivitiesRefusing
        expr: sum by (job) (carillon_activities_refusing) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} activities refuse every call; run carillon activity list --status not-applied"
      - alert: CarillonChannelsNearLimit
        expr: max by (job) (carillon_channels) > 8000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "There are {{ $value }} channels; APNs allows 10,000 per app"
      - alert: CarillonAlertsCutShort
        # increase() misses counts from before a node's first scrape, so also match nodes that have just started:
        # their loop counter has reset, or they were absent while Prometheus was already scraping the job.
        expr: |
          sum by (job) (
            increase(carillon_cluster_alerts_cut_short_total[15m]) > 0
              or carillon_cluster_alerts_cut_short_total > 0 and on (job, instance) (
                resets(carillon_core_turns_total[15m]) > 0
                  or (carillon_core_turns_total unless last_over_time(carillon_core_turns_total[5m] offset 15m))
                    and on (job) up offset 15m))
        labels: {severity: warning}
        annotations:
          summary: "A crash or handoff interrupted alerts; some devices may have been updated without the alert"
  # Remove this group if you do not back up with carillon export. The Helm chart includes it with backup.enabled.
  - name: carillon-backup
    rules:
      - alert: CarillonBackupOld
        # 93600 s is 26 hours. A node forgets the time when it restarts, so look back. A new cluster gets as long.
        expr: |
          time() - max by (job) (max_over_time(carillon_last_export_timestamp_seconds{job="carillon"}[93600s])) > 93600
            and on (job) count by (job) (count_over_time(up{job="carillon"}[1d] offset 93600s))
        labels: {severity: warning}
        annotations:
          summary: "The last complete export of {{ $labels.job }} is too old, or there is none"
