{{- define "carillon.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{/* 52 characters leave room for the suffixes of the chart and of a StatefulSet. */}}
{{- define "carillon.fullname" -}}
{{- $name := include "carillon.name" . }}
{{- $full := contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name) }}
{{- .Values.fullnameOverride | default $full | replace "." "-" | trunc 52 | trimSuffix "-" }}
{{- end }}

{{/* Takes a list of the root context and a component. */}}
{{- define "carillon.selector" -}}
app.kubernetes.io/name: {{ include "carillon.name" (first .) | quote }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes a list of the root context, a name suffix and a component. Ends with the labels, so more can follow. */}}
{{- define "carillon.metadata" -}}
{{- $root := first . -}}
name: {{ include "carillon.fullname" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "carillon.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
  helm.sh/chart: {{ $root.Chart.Name }}-{{ $root.Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Like carillon.metadata, but shortens the name to the length in a fourth item, and keeps its suffix. */}}
{{- define "carillon.shortMetadata" -}}
{{- $suffix := index . 1 }}
{{- $name := include "carillon.fullname" (first .) | trunc (sub (last .) (len $suffix) | int) | trimSuffix "-" }}
{{- set (include "carillon.metadata" (initial .) | fromYaml) "name" (print $name $suffix) | toYaml }}
{{- end }}

{{/* The name of the API that a certificate must cover. */}}
{{- define "carillon.host" -}}
{{ include "carillon.fullname" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "carillon.simulatorSecret" -}}
{{ .Values.simulator.existingSecret | default (printf "%s-simulator" (include "carillon.fullname" .)) }}
{{- end }}

{{- define "carillon.adminTokenSecret" -}}
{{- if and .Values.keys.existingSecret (not .Values.keys.adminToken.existingSecret) }}
{{- fail "keys.existingSecret needs keys.adminToken.existingSecret: the hooks and the test use an admin's HTTP token" }}
{{- end }}
{{- .Values.keys.adminToken.existingSecret | default (printf "%s-tokens" (include "carillon.fullname" .)) }}
{{- end }}
