{{/* An Ingress. Takes a map of root, values, their path, and the Service's suffix, component and port. */}}
{{- define "carillon.ingress" -}}
{{- $root := .root }}
{{- $ingress := .values }}
{{- $host := required (printf "%s.enabled needs %s.host" .path .path) $ingress.host -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "carillon.metadata" (list $root .suffix .component) | nindent 2 }}
  annotations: {{- toYaml $ingress.annotations | nindent 4 }}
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
{{- end }}
