# What should wake or reach somebody. Each has a row in Docs/Operating.md, "Alerts": what it means, where to look, what to
# do. `critical` is for now, `warning` for today. alerts-test.yaml says when they fire.
groups:
  - name: carillon
    rules:
      - alert: CarillonStatesLate
        # Single devices that take nothing are no alert: the node tells them apart.
        expr: |
          carillon_newest_unsent_age_seconds > 15 and on (job, instance)
            carillon_trouble{severity="unhealthy",
              reason=~"states-late|budget-short|events-.+|channels-missing|apns-serves-nothing|apns-cut-off"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Devices have lacked a newest state for {{ $value }} s"
      - alert: CarillonNodeDown
        expr: up{job="carillon"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: CarillonShardsUnserved
        expr: sum by (job) (carillon_cluster_shards_active) < 4097
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value }} of 4097 shards are served: names of the others are not sent"
      - alert: CarillonAPNsFails
        expr: carillon_apns_failing_seconds > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "APNs has served {{ $labels.instance }} nothing for {{ $value }} s"
      - alert: CarillonAPNsRefuses
        expr: |
          sum by (job) (rate(carillon_apns_requests_total{status!~"200|410|429"}[5m]))
            / sum by (job) (rate(carillon_apns_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "APNs refuses {{ $value | humanizePercentage }} of all requests"
      - alert: CarillonProviderTokenOld
        expr: carillon_provider_token_age_seconds > 3300
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The token for APNs is {{ $value }} s old; from 3600 s on everything is refused"
      - alert: CarillonDiskFails
        expr: |
          rate(carillon_store_failed_commits_total[5m]) > 0
            or on (job, instance) carillon_trouble{reason=~"disk-failing|directory-gone|database-damaged"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes no writes, or its database is damaged"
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
      - alert: CarillonCopiesMissing
        expr: sum by (job) (carillon_cluster_copies_short) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards have a copy less than they should"
      - alert: CarillonTrouble
        expr: sum by (job, reason) (carillon_trouble{severity="unhealthy"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nodes see the trouble {{ $labels.reason }}"
      - alert: CarillonConfigurationsDiffer
        # No node sees this by itself. The wait leaves time for a rolling change.
        expr: |
          count by (job) (count_values by (job) ("fingerprint", carillon_configuration_fingerprint > 0)) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The nodes run with {{ $value }} different configurations"
      - alert: CarillonStartsWithoutToken
        # Nodes count by app and type, which have names: carillon status tells them.
        expr: sum by (job) (carillon_trouble{reason="starts-silent"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Phones do not answer the starts of {{ $value }} types"
      - alert: CarillonAcksSlow
        expr: |
          histogram_quantile(0.99, sum by (job, le) (rate(carillon_ack_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One event in a hundred waits {{ $value }} s for its answer"
      - alert: CarillonChannelsNearLimit
        expr: max by (job) (carillon_channels) > 8000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "There are {{ $value }} channels; APNs makes no more than 10,000 for an app"
      - alert: CarillonAlertsCutShort
        # A node may count before its first scrape, which shows no increase. It has just started if its turns have begun
        # anew, or if it was missing while Prometheus already watched the job.
        expr: |
          sum by (job) (
            increase(carillon_cluster_alerts_cut_short_total[15m]) > 0
              or carillon_cluster_alerts_cut_short_total > 0 and on (job, instance) (
                resets(carillon_core_turns_total[15m]) > 0
                  or (carillon_core_turns_total unless last_over_time(carillon_core_turns_total[5m] offset 15m))
                    and on (job) up offset 15m))
        labels: {severity: warning}
        annotations:
          summary: "A crash or a hand-over has cut alerts short: some phones may have got the state without ringing"
