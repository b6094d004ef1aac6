apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "carillon.metadata" (list . "" "node") | nindent 2 }}
data:
  {{- include "carillon.files" . | nindent 2 }}
