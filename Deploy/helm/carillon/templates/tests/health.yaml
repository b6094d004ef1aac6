apiVersion: v1
kind: Pod
metadata:
  {{- include "carillon.metadata" (list . "-test" "admin") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec: {{- include "carillon.adminPod" (list . (list "status" "--exit-when-healthy")) | nindent 2 }}
