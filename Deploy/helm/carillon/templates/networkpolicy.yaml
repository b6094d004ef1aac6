{{- if .Values.networkPolicy.enabled }}
{{- $nodes := include "carillon.selector" (list . "node") -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "carillon.metadata" (list . "" "node") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- $nodes | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- $nodes | nindent 14 }}
    - ports: [{port: 7781}, {port: 7701}]
      from:
        - podSelector:
            matchLabels: {{- include "carillon.selector" (list . "admin") | nindent 14 }}
        {{- with .Values.networkPolicy.clients }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- if and .Values.phones.enabled .Values.phones.clients }}
    - ports: [{port: 7771}]
      from: {{- toYaml .Values.phones.clients | nindent 8 }}
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - ports: [{port: 7791}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- if include "carillon.simulated" . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "carillon.metadata" (list . "-simulator" "simulator") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "carillon.selector" (list . "simulator") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- $nodes | nindent 14 }}
{{- end }}
{{- end }}
