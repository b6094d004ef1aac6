{{- /*
Pods of 0.10 mount a ConfigMap without this suffix, and keep its files if they restart during the upgrade. With this
one, they would fall back to that release's defaults.
*/ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "carillon.metadata" (list . "-config" "node") | nindent 2 }}
data:
  {{- include "carillon.files" . | nindent 2 }}
