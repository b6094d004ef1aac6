{{- if (.Values.backup).enabled }}
{{- $backup := .Values.backup }}
{{- $claim := $backup.existingClaim | default (print (include "carillon.fullname" .) "-backups") }}
{{- $volumes := list (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" $claim)) }}
{{- $mount := dict "name" "backups" "mountPath" "/backups" }}
{{- $place := dict "workingDir" "/backups" "volumeMounts" (list $mount) }}
{{- $pod := dict "root" . "volumes" $volumes }}
{{- $exporter := merge (dict "token" "reader.backup-job") $pod }}
{{- if not $backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "carillon.metadata" (list . "-backups" "backup") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $backup.storageClass }}
  storageClassName: {{ eq . "-" | ternary "" . | quote }}
  {{- end }}
  resources:
    requests: {storage: {{ quote $backup.size }}}
---
# Most storage classes bind a claim only when a pod uses it, and helm --wait waits for that.
{{- $container := merge (dict "command" (list "test" "-w" "/backups")) $place }}
{{- $spec := include "carillon.clientPod" (merge (dict "container" $container) $exporter) }}
{{ include "carillon.onceJob" (dict "root" . "name" "bind" "spec" $spec) }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "carillon.shortMetadata" (list . "-backup" "backup" 52) | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  suspend: {{ .Values.maintenance | default false }}
  jobTemplate:
    spec:
      backoffLimit: 3
      # A job that cannot start must not block all later ones.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels: {{- include "carillon.selector" (list . "admin") | nindent 12 }}
        {{- $command := list "bash" "-c" (.Files.Get "files/backup.sh") "backup" (int $backup.keep | toString) }}
        {{- $container := merge (dict "command" $command) $place }}
        spec: {{- include "carillon.clientPod" (merge (dict "container" $container) $exporter) | nindent 10 }}
---
# Never scheduled. kubectl create job --from makes it a pod with the backups and the admin's token, for kubectl exec.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "carillon.shortMetadata" (list . "-restore" "backup" 52) | nindent 2 }}
spec:
  schedule: "@yearly"
  suspend: true
  jobTemplate:
    spec:
      backoffLimit: 0
      ttlSecondsAfterFinished: 0
      template:
        metadata:
          labels: {{- include "carillon.selector" (list . "admin") | nindent 12 }}
        {{- $container := merge (dict "command" (list "bash" "-c" "trap 'exit 0' TERM; sleep 6h & wait")) $place }}
        spec: {{- include "carillon.clientPod" (merge (dict "container" $container) $pod) | nindent 10 }}
{{- end }}
