{{/* An Ingress. Takes a map of root, values, their path, and the Service's values, tls, suffix, component and port. */}}
{{- define "carillon.ingress" -}}
{{- $root := .root }}
{{- $ingress := .values }}
{{- $host := required (printf "%s.enabled needs %s.host" .path .path) $ingress.host -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "carillon.metadata" (list $root .suffix .component) | nindent 2 }}
  annotations: {{- include "carillon.ingressAnnotations" . | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - hosts: [{{ quote $host }}]
      secretName: {{ quote . }}
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "carillon.fullname" $root }}{{ .suffix }}
                port: {name: {{ .port }}}
{{- if include "carillon.backendConfig" . }}
---
apiVersion: cloud.google.com/v1
kind: BackendConfig
metadata:
  {{- include "carillon.metadata" (list $root .suffix .component) | nindent 2 }}
spec:
  healthCheck: {type: {{ if (.tls).existingSecret }}HTTPS{{ else }}HTTP{{ end }}, requestPath: /ready}
{{- end }}
{{- end }}

{{/*
The annotations of an Ingress, as YAML. The clouds' controllers check / by default, which needs a token. A health
check that the user has configured stays as it is.
*/}}
{{- define "carillon.ingressAnnotations" -}}
{{- $annotations := deepCopy (.values.annotations | default dict) }}
{{- $given := keys $annotations (.service.annotations | default dict) | join " " }}
{{- if not (regexMatch "alb.ingress.kubernetes.io/(healthcheck-(path|port)|success-codes)" $given) }}
{{- $_ := set $annotations "alb.ingress.kubernetes.io/healthcheck-path" "/ready" }}
{{- end }}
{{- if not (regexMatch "appgw.ingress.kubernetes.io/health-probe-(path|port|status-codes)" $given) }}
{{- $_ := set $annotations "appgw.ingress.kubernetes.io/health-probe-path" "/ready" }}
{{- end }}
{{- toYaml $annotations }}
{{- end }}

{{/* The name of the BackendConfig that gives GKE its health check. Empty elsewhere, or if the user has one. */}}
{{- define "carillon.backendConfig" -}}
{{- $hasOwn := keys (.service.annotations | default dict) | join " " | contains "cloud.google.com/backend-config" }}
{{- if and .values.enabled (not $hasOwn) (.root.Capabilities.APIVersions.Has "cloud.google.com/v1/BackendConfig") }}
{{- include "carillon.fullname" .root }}{{ .suffix }}
{{- end }}
{{- end }}

{{/* The annotations of the Service behind an Ingress, as YAML. */}}
{{- define "carillon.serviceAnnotations" -}}
{{- $annotations := deepCopy (.service.annotations | default dict) }}
{{- with include "carillon.backendConfig" . }}
{{- $_ := set $annotations "cloud.google.com/backend-config" (dict "default" . | toJson) }}
{{- end }}
{{- toYaml $annotations }}
{{- end }}
