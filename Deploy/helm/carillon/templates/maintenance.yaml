{{- /* After a recovery, the previous revision is one that stops every node. */}}
{{- if .Values.maintenance }}
{{- $text := printf "Revision %d stops all nodes for maintenance. Roll back to another one." .Release.Revision -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "carillon.metadata" (list . "-refuse" "admin") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-weight: "-30"
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "carillon.selector" (list . "admin") | nindent 8 }}
    {{- $container := dict "command" (list "bash" "-c" (printf "echo %q; exit 1" $text)) }}
    spec: {{- include "carillon.clientPod" (dict "root" . "container" $container) | nindent 6 }}
{{- end }}
