apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "carillon.metadata" (list . "" "node") | nindent 2 }}
  annotations:
    carillon/reserve-channels: {{ include "carillon.reservingApps" . | quote }}
data:
  {{- include "carillon.files" . | nindent 2 }}
