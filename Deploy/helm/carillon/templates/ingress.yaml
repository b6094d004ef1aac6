{{- if .Values.ingress.enabled }}
{{- $service := dict "suffix" "" "component" "api" "port" "http" }}
{{- include "carillon.ingress" (merge (dict "root" . "values" .Values.ingress "path" "ingress") $service) }}
{{- end }}
