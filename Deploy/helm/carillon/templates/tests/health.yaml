apiVersion: v1
kind: Pod
metadata:
  {{- include "carillon.metadata" (list . "-test" "admin") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
{{- $container := dict "args" (list "status" "--exit-when-healthy") }}
spec: {{- include "carillon.clientPod" (dict "root" . "container" $container) | nindent 2 }}
