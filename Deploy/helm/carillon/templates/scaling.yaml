{{- /*
Drains departing nodes, and resumes those that an earlier scale-down drained. An upgrade that keeps the replica count
runs neither job. A rollback uses the hooks as they were rendered for its target, which cannot know the count that it
starts from. They read it from the ConfigMap below, which is still that of the installed revision while they run.
*/}}
{{- $name := include "carillon.fullname" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "carillon.metadata" (list . "-scale" "admin") | nindent 2 }}
data:
  replicas: {{ int .Values.replicaCount | quote }}
{{- if ne .Values.hooks.scaling "never" }}
{{- $wanted := int .Values.replicaCount }}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int }}
{{- $isScaling := or (eq .Values.hooks.scaling "always") (and $current (ne $current $wanted)) }}
{{- $timeout := int .Values.hooks.timeoutSeconds }}
{{- $pods := list }}
{{- range until $wanted }}{{ $pods = append $pods (printf "%s-%d" $name .) }}{{ end }}
{{- $drain := list "node" "drain" "--within" (printf "%ds" $timeout) "--ignore-unknown" "--all-except" }}
{{- $commands := list (concat $drain $pods) }}
{{- if gt $wanted 3 }}
{{- $commands = prepend $commands (concat (list "node" "resume" "--ignore-unknown") (slice $pods 3)) }}
{{- end }}
{{- $installed := dict "configMapKeyRef" (dict "name" (print $name "-scale") "key" "replicas" "optional" true) }}
{{- $env := list (dict "name" "WANTED" "value" (print $wanted)) (dict "name" "INSTALLED" "valueFrom" $installed) }}
{{- $script := list "bash" "-c" (.Files.Get "files/scale.sh") "scale" }}
{{- range $order, $command := $commands }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "carillon.metadata" (list $ (print "-" (index $command 1)) "admin") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-rollback{{ if $isScaling }},pre-upgrade{{ end }}
    helm.sh/hook-weight: {{ quote $order }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 1
  activeDeadlineSeconds: {{ add $timeout 60 }}
  template:
    metadata:
      labels: {{- include "carillon.selector" (list $ "admin") | nindent 8 }}
    {{- $container := dict "command" $script "args" $command "env" $env }}
    spec: {{- include "carillon.clientPod" (dict "root" $ "container" $container) | nindent 6 }}
{{- end }}
{{- end }}
