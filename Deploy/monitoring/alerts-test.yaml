# promtool test rules alerts-test.yaml: each alert fires when it should, and none on a cluster that is well.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a cluster that is well says nothing
    interval: 1m
    input_series:
      - {series: 'up{job="carillon",instance="n1"}', values: "1x20"}
      - {series: 'carillon_newest_unsent_age_seconds{job="carillon",instance="n1"}', values: "0 1 0 2 90x16"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="destinations-late",severity="warning"}', values: "1x20"}
      - {series: 'carillon_cluster_shards_active{job="carillon",instance="n1"}', values: "2000x20"}
      - {series: 'carillon_cluster_shards_active{job="carillon",instance="n2"}', values: "2097x20"}
      - {series: 'carillon_apns_requests_total{job="carillon",status="200"}', values: "0+100x20"}
      - {series: 'carillon_apns_requests_total{job="carillon",status="410"}', values: "0+50x20"}
      - {series: 'carillon_provider_token_age_seconds{job="carillon"}', values: "0+60x20"}
      - {series: 'carillon_starts_silent_total{job="carillon"}', values: "0+1x20"}
    alert_rule_test:
      - {eval_time: 20m, alertname: CarillonStatesLate}
      - {eval_time: 20m, alertname: CarillonNodeDown}
      - {eval_time: 20m, alertname: CarillonShardsUnserved}
      - {eval_time: 20m, alertname: CarillonAPNsRefuses}
      - {eval_time: 20m, alertname: CarillonProviderTokenOld}
      - {eval_time: 20m, alertname: CarillonStartsWithoutToken}
  - name: everything is wrong
    interval: 1m
    input_series:
      - {series: 'up{job="carillon",instance="n1"}', values: "0x20"}
      - {series: 'carillon_newest_unsent_age_seconds{job="carillon",instance="n1"}', values: "0+60x20"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="states-late",severity="unhealthy"}', values: "1x20"}
      - {series: 'carillon_cluster_shards_active{job="carillon",instance="n1"}', values: "2000x20"}
      - {series: 'carillon_apns_failing_seconds{job="carillon",instance="n1"}', values: "40x20"}
      - {series: 'carillon_apns_requests_total{job="carillon",status="200"}', values: "0+90x20"}
      - {series: 'carillon_apns_requests_total{job="carillon",status="403"}', values: "0+10x20"}
      - {series: 'carillon_provider_token_age_seconds{job="carillon",instance="n1"}', values: "3400x20"}
      - {series: 'carillon_store_failed_commits_total{job="carillon",instance="n1"}', values: "0+1x20"}
      - {series: 'carillon_cluster_copies_short{job="carillon",instance="n1"}', values: "7x20"}
      - {series: 'carillon_trouble{job="carillon",reason="clock-wrong",severity="unhealthy"}', values: "1x20"}
      - {series: 'carillon_trouble{job="carillon",reason="starts-silent",severity="warning"}', values: "2x20"}
      - {series: 'carillon_ack_seconds_bucket{job="carillon",le="0.5"}', values: "0+50x20"}
      - {series: 'carillon_ack_seconds_bucket{job="carillon",le="1"}', values: "0+100x20"}
      - {series: 'carillon_ack_seconds_bucket{job="carillon",le="+Inf"}', values: "0+100x20"}
      - {series: 'carillon_channels{job="carillon",instance="n1"}', values: "8500x20"}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples: [{value: 13}]
  - name: a disk that is nearly full, and one that will be
    interval: 1m
    input_series:
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="disk-filling",severity="warning"}', values: "1x60"}
      - {series: 'carillon_store_free_bytes{job="carillon",instance="n2"}', values: "9000000000-100000000x60"}
      - {series: 'carillon_store_free_bytes{job="carillon",instance="n3"}', values: "9000000000x60"}
    promql_expr_test:
      - expr: count(ALERTS{alertname="CarillonDiskFilling",alertstate="firing"})
        eval_time: 50m
        exp_samples: [{value: 2}]
  - name: one node of two is near its limit of descriptors
    interval: 1m
    input_series:
      - {series: 'carillon_open_fds{job="carillon",instance="n1"}', values: "950x10"}
      - {series: 'carillon_max_fds{job="carillon",instance="n1"}', values: "1024x10"}
      - {series: 'carillon_open_fds{job="carillon",instance="n2"}', values: "950x10"}
      - {series: 'carillon_max_fds{job="carillon",instance="n2"}', values: "16384x10"}
    promql_expr_test:
      - expr: count(ALERTS{alertname="CarillonDescriptorsRunOut",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{value: 1}]
  - name: a node that was forgotten, a rolling change, and a node that tells no fingerprint
    interval: 1m
    input_series:
      - {series: 'carillon_configuration_fingerprint{job="forgotten",instance="n1"}', values: "9007199254740991x30"}
      - {series: 'carillon_configuration_fingerprint{job="forgotten",instance="n2"}', values: "9007199254740989x30"}
      - {series: 'carillon_configuration_fingerprint{job="rolling",instance="n1"}', values: "5x30"}
      - {series: 'carillon_configuration_fingerprint{job="rolling",instance="n2"}', values: "3x10 5x19"}
      - {series: 'carillon_configuration_fingerprint{job="rolling",instance="n3"}', values: "0x30"}
    alert_rule_test:
      - {eval_time: 10m, alertname: CarillonConfigurationsDiffer}
      - eval_time: 20m
        alertname: CarillonConfigurationsDiffer
        exp_alerts:
          - exp_labels: {job: forgotten, severity: warning}
            exp_annotations: {summary: "The nodes run with 2 different configurations"}
  - name: alerts cut short at a take-over, and long ago
    interval: 1m
    input_series:
      - {series: 'carillon_cluster_alerts_cut_short_total{job="taken",instance="n1"}', values: "0x4 1x30"}
      - {series: 'carillon_cluster_alerts_cut_short_total{job="old",instance="n1"}', values: "7x35"}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="CarillonAlertsCutShort",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{job="taken"}', value: 1}]
    alert_rule_test:
      - {eval_time: 30m, alertname: CarillonAlertsCutShort}
  - name: alerts cut short before the first scrape of a run
    interval: 1m
    input_series:
      - {series: 'carillon_cluster_alerts_cut_short_total{job="restarted",instance="n1"}', values: "1x60"}
      - {series: 'carillon_core_turns_total{job="restarted",instance="n1"}', values: "900+9x29 1+9x30"}
      - {series: 'carillon_cluster_alerts_cut_short_total{job="new",instance="n1"}', values: "_x30 1x30"}
      - {series: 'carillon_core_turns_total{job="new",instance="n1"}', values: "_x30 1+9x30"}
      - {series: 'up{job="new",instance="n1"}', values: "0x29 1x30"}
      - {series: 'carillon_cluster_alerts_cut_short_total{job="harmless",instance="n1"}', values: "1x29 0x30"}
      - {series: 'carillon_core_turns_total{job="harmless",instance="n1"}', values: "900+9x29 1+9x30"}
      - {series: 'carillon_cluster_alerts_cut_short_total{job="unheard",instance="n1"}', values: "7x18 stale _ 7x39"}
      - {series: 'carillon_core_turns_total{job="unheard",instance="n1"}', values: "1+9x18 stale _ 900+9x39"}
      - {series: 'up{job="unheard",instance="n1"}', values: "1x18 0 0 1x39"}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="CarillonAlertsCutShort",alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{job="restarted"}', value: 1}, {labels: '{job="new"}', value: 1}]
    alert_rule_test:
      - {eval_time: 10m, alertname: CarillonAlertsCutShort}
      - {eval_time: 50m, alertname: CarillonAlertsCutShort}
  - name: one pod disappears, then all
    interval: 1m
    input_series:
      - {series: 'up{job="carillon",instance="n1"}', values: "1x10 stale"}
      - {series: 'up{job="carillon",instance="n2"}', values: "1x2 stale"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="node-silent"}', values: "_x3 1x7 stale"}
    alert_rule_test:
      - {eval_time: 4m, alertname: CarillonNodeMissing}
      - eval_time: 6m
        alertname: CarillonNodeMissing
        exp_alerts:
          - exp_labels: {job: carillon, severity: critical}
            exp_annotations: {summary: "A node does not respond to its peers; carillon status names it"}
      - {eval_time: 10m, alertname: CarillonClusterGone}
      - eval_time: 12m
        alertname: CarillonClusterGone
        exp_alerts:
          - exp_labels: {job: carillon, severity: critical}
            exp_annotations: {summary: "Prometheus finds no node of carillon"}
  - name: one node of two is short of memory, then the cluster refuses new data
    interval: 1m
    input_series:
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="memory-short"}', values: "1x4 stale"}
      - {series: 'carillon_trouble{job="carillon",instance="n2",reason="memory-flooded"}', values: "1x10"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="memory-full"}', values: "_x5 1x5"}
    alert_rule_test:
      - eval_time: 4m
        alertname: CarillonMemoryShort
        exp_alerts:
          - exp_labels: {job: carillon, instance: n1, severity: warning}
            exp_annotations: {summary: "n1 is close to its memory limit"}
      - {eval_time: 4m, alertname: CarillonMemoryFull}
      - eval_time: 7m
        alertname: CarillonMemoryFull
        exp_alerts:
          - exp_labels: {job: carillon, severity: critical}
            exp_annotations: {summary: "The cluster is short of memory and refuses new devices, tokens and keys"}
  - name: a producer fills its channels
    interval: 1m
    input_series:
      - {series: 'carillon_limit_used{job="carillon",limit="producer_channels",holder="p"}', values: "3999x4 4000x5"}
      - {series: 'carillon_limit_ceiling{job="carillon",limit="producer_channels",holder="p"}', values: "5000x10"}
    alert_rule_test:
      - {eval_time: 4m, alertname: CarillonLimitNear}
      - eval_time: 8m
        alertname: CarillonLimitNear
        exp_alerts:
          - exp_labels: {job: carillon, limit: producer_channels, holder: p, severity: warning}
            exp_annotations: {summary: "The limit producer_channels is 80% full; run carillon status"}
  - name: a token that all nodes report, a certificate that expires, and refused phones
    interval: 1m
    input_series:
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="token-ends"}', values: "1x20"}
      - {series: 'carillon_trouble{job="carillon",instance="n2",reason="token-ends"}', values: "1x20"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="certificate-ends"}', values: "1x12 stale"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="certificate-expired"}', values: "_x13 1x7"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="phones-refused"}', values: "1x20"}
    alert_rule_test:
      - eval_time: 15m
        alertname: CarillonTokenExpires
        exp_alerts:
          - exp_labels: {job: carillon, severity: warning}
            exp_annotations: {summary: "An HTTP token expires within a month, or has expired; carillon status names it"}
      - eval_time: 15m
        alertname: CarillonCertificateExpires
        exp_alerts:
          - exp_labels: {job: carillon, severity: warning}
            exp_annotations: {summary: "An HTTPS certificate expires soon, or has expired"}
      - eval_time: 15m
        alertname: CarillonPhonesRefused
        exp_alerts:
          - exp_labels: {job: carillon, severity: warning}
            exp_annotations: {summary: "The phone listener is turning phones away"}
  - name: an export through n1 after 10 hours, a restart of n1, and one through n2 after 40 hours
    interval: 1h
    input_series:
      - {series: 'up{job="carillon",instance="n1"}', values: "1x42"}
      - {series: 'carillon_last_export_timestamp_seconds{job="carillon",instance="n1"}', values: "0x9 36000x2 0x29"}
      - {series: 'carillon_last_export_timestamp_seconds{job="carillon",instance="n2"}', values: "0x39 144000x2"}
    alert_rule_test:
      - {eval_time: 35h, alertname: CarillonBackupOld}
      - eval_time: 37h
        alertname: CarillonBackupOld
        exp_alerts:
          - exp_labels: {job: carillon, severity: warning}
            exp_annotations: {summary: "The last complete export of carillon is too old, or there is none"}
      - {eval_time: 41h, alertname: CarillonBackupOld}
  - name: one node rejoins with an empty disk, and later all nodes come back empty
    interval: 1m
    input_series:
      - {series: 'carillon_cluster_fingerprint{job="carillon",instance="n1"}', values: "77x19 _x9 41x400"}
      - {series: 'carillon_cluster_fingerprint{job="carillon",instance="n2"}', values: "77x4 0x2 77x11 _x9 41x400"}
    alert_rule_test:
      - {eval_time: 19m, alertname: CarillonClusterReplaced}
      - eval_time: 31m
        alertname: CarillonClusterReplaced
        exp_alerts:
          - exp_labels: {job: carillon, severity: critical}
            exp_annotations: {summary: "The nodes of carillon have founded a new, empty cluster; restore a backup"}
      - {eval_time: 7h, alertname: CarillonClusterReplaced}
  - name: a rolling restart whose scrapes miss moving shards, a stuck shard, and a gap that no node explains
    interval: 1m
    input_series:
      - {series: 'carillon_cluster_shards_active{job="rolling",instance="n1"}', values: "1365x4 0 0 0 1365x8"}
      - {series: 'carillon_cluster_shards_active{job="rolling",instance="n2"}', values: "2732x4 3000 3500 3000 2732x8"}
      - {series: 'carillon_trouble{job="rolling",instance="n2",reason="copies-missing"}', values: "_x5 1x2 stale"}
      - {series: 'carillon_cluster_shards_active{job="stuck",instance="n1"}', values: "4097x4 4096x10"}
      - {series: 'carillon_trouble{job="stuck",instance="n1",reason="shards-stuck"}', values: "_x5 1x10"}
      - {series: 'carillon_cluster_shards_active{job="gap",instance="n1"}', values: "4097x4 4000x10"}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="CarillonShardsUnserved"})
        eval_time: 7m
        exp_samples: [{labels: '{job="stuck"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="CarillonShardsUnserved",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{job="stuck"}', value: 1}, {labels: '{job="gap"}', value: 1}]
  - name: the dashboard's health conditions when all is well, when a disk is slow, and when nothing is scraped
    interval: 1m
    input_series:
      - {series: 'carillon_cluster_term{job="$job",instance="n1"}', values: "3x3 stale"}
      - {series: 'carillon_trouble{job="$job",instance="n1",reason="disk-slow"}', values: "_x2 1 1 stale"}
    promql_expr_test:
      - expr: &conditions >-
          sum by (reason) (carillon_trouble{job="$job"})
          or on () label_replace(0 * max(carillon_cluster_term{job="$job"}), "reason", "none", "", "")
        eval_time: 1m
        exp_samples: [{labels: '{reason="none"}', value: 0}]
      - {expr: *conditions, eval_time: 3m, exp_samples: [{labels: '{reason="disk-slow"}', value: 1}]}
      - {expr: *conditions, eval_time: 5m, exp_samples: []}
  - name: a paused app fires only its own alert
    interval: 1m
    input_series:
      - {series: 'up{job="carillon",instance="n1"}', values: "1x10"}
      - {series: 'carillon_trouble{job="carillon",instance="n1",reason="app-paused",severity="warning"}', values: "1x10"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="CarillonAppPaused"}', value: 1}]
  - name: a burst of refusals warns for ten minutes, and a stray one does not
    interval: 1m
    input_series:
      - {series: 'carillon_requests_refused_total{job="burst",instance="n1"}', values: "0x10 100x15"}
      - {series: 'carillon_requests_refused_total{job="stray",instance="n1"}', values: "0x10 1x15"}
    promql_expr_test:
      - expr: &refused count by (job) (ALERTS{alertname="CarillonRequestsRefused",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{job="burst"}', value: 1}]
      - {expr: *refused, eval_time: 24m, exp_samples: []}
  - name: activities that refuse every call warn until the calls stop
    interval: 1m
    input_series:
      - {series: 'carillon_activities_refusing{job="c",instance="n1"}', values: "0x4 2x4 0x5"}
      - {series: 'carillon_activities_refusing{job="c",instance="n2"}', values: "0x15"}
    promql_expr_test:
      - expr: &refusing count by (job) (ALERTS{alertname="CarillonActivitiesRefusing",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{labels: '{job="c"}', value: 1}]
      - {expr: *refusing, eval_time: 3m, exp_samples: []}
      - {expr: *refusing, eval_time: 12m, exp_samples: []}
  - name: a limit warns at 80% of the ceiling of its own node
    interval: 1m
    input_series:
      - {series: 'carillon_limit_used{job="c",instance="n1",limit="producer_channels",holder="a"}', values: "4000x5"}
      - {series: 'carillon_limit_ceiling{job="c",instance="n1",limit="producer_channels",holder="a"}', values: "5000x5"}
      - {series: 'carillon_limit_used{job="c",instance="n2",limit="keys"}', values: "150000x5"}
      - {series: 'carillon_limit_ceiling{job="c",instance="n2",limit="keys"}', values: "190000x5"}
    promql_expr_test:
      - expr: count by (limit) (ALERTS{alertname="CarillonLimitNear",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{labels: '{limit="producer_channels"}', value: 1}]
