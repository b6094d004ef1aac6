{{- if .Values.ingress.enabled }}
{{- $service := dict "suffix" "" "component" "api" "port" "http" "service" .Values.service "tls" .Values.tls }}
{{- include "carillon.ingress" (merge (dict "root" . "values" .Values.ingress "path" "ingress") $service) }}
{{- end }}
