{{- if .Values.phones.enabled }}
{{- if not .Values.phones.keys }}{{ fail "phones.enabled needs phones.keys" }}{{ end }}
{{- range keys .Values.phones.keys }}
{{- if not (hasKey (include "carillon.apps" $ | fromYaml) .) }}
{{- fail (printf "phones.keys names %s, which is not in apps" .) }}
{{- end }}
{{- end -}}
# Separate from the API's Service, so that exposing it exposes nothing else.
apiVersion: v1
kind: Service
metadata:
  {{- include "carillon.metadata" (list . "-phones" "phones") | nindent 2 }}
  {{- $exposed := dict "root" . "values" .Values.phones.ingress "service" .Values.phones.service "suffix" "-phones" }}
  annotations: {{- include "carillon.serviceAnnotations" $exposed | nindent 4 }}
spec:
  type: {{ .Values.phones.service.type }}
  selector: {{- include "carillon.selector" (list . "node") | nindent 4 }}
  ports:
    - name: phones
      port: 7771
      targetPort: phones
      {{- if (.Values.phones.tls).existingSecret }}
      appProtocol: https
      {{- end }}
{{- if .Values.phones.ingress.enabled }}
{{- $service := dict "tls" .Values.phones.tls "component" "phones" "port" "phones" "path" "phones.ingress" }}
---
{{ include "carillon.ingress" (merge $exposed $service) }}
{{- end }}
{{- end }}
