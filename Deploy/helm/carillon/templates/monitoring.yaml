{{- /* The rules aggregate by job, so each release needs its own. */}}
{{- $job := print .Release.Namespace "/" (include "carillon.fullname" .) }}
{{- if .Values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "carillon.metadata" (list . "" "node") | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "carillon.selector" (list . "peers") | nindent 6 }}
  endpoints:
    - port: probes
      interval: {{ quote .Values.serviceMonitor.interval }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ quote $job }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "carillon.metadata" (list . "" "node") | nindent 2 }}
    {{- with .Values.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- $rules := .Files.Get "files/alerts.yaml" | replace `job="carillon"` (printf "job=%q" $job) }}
  {{- if (.Values.backup).enabled }}
  {{- $rules | replace "93600" (int .Values.backup.alertAfterSeconds | toString) | trim | nindent 2 }}
  {{- else }}
  {{- $rules | splitList "  - name: carillon-backup" | first | trim | nindent 2 }}
  {{- end }}
{{- end }}
{{- if (.Values.dashboard).enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "carillon.metadata" (list . "-dashboard" "node") | nindent 2 }}
    {{- .Values.dashboard.labels | default (dict "grafana_dashboard" "1") | toYaml | nindent 4 }}
data:
  carillon.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
