{{/* The variables of a node. Takes a list of the root context and the node's name, which is empty for its pod's. */}}
{{- define "carillon.nodeEnvironment" -}}
{{- $name := last . }}
{{- with first . -}}
- name: CARILLON_CONFIG
  value: /etc/carillon/config/cluster.toml
- name: CARILLON_NAME
  {{- if $name }}
  value: {{ $name }}
  {{- else }}
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
  {{- end }}
- name: CARILLON_THIS_NODE_ADVERTISE_HOST
  valueFrom: {fieldRef: {fieldPath: status.podIP}}
- name: CARILLON_THIS_NODE_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.zones.label }}']"}}
# For commands run with kubectl exec.
{{- if (.Values.tls).existingSecret }}
- name: CARILLON_URL
  value: https://{{ include "carillon.host" . }}:7781
- name: CARILLON_CA_FILE
  value: /etc/carillon/secrets/http-ca.crt
{{- else }}
- name: CARILLON_URL
  value: http://127.0.0.1:7781
{{- end }}
- name: CARILLON_TOKEN_FILE
  value: /etc/carillon/secrets/admin-token
{{- if .Values.proxy.existingSecret }}
- name: CARILLON_NETWORK_PROXY_CREDENTIALS
  valueFrom: {secretKeyRef: {name: {{ quote .Values.proxy.existingSecret }}, key: {{ quote .Values.proxy.secretKey }}}}
{{- end }}
{{- with .Values.extraEnv }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
{{- end }}

{{- define "carillon.nodeMounts" -}}
- {name: data, mountPath: /data}
- {name: config, mountPath: /etc/carillon/config, readOnly: true}
- {name: keys, mountPath: /etc/carillon/keys, readOnly: true}
- {name: secrets, mountPath: /etc/carillon/secrets, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}

{{/* The Secrets and items that make up /etc/carillon/secrets, except for the admin's token. */}}
{{- define "carillon.secretFiles" -}}
{{- range $key, $app := include "carillon.apps" . | fromYaml }}
- name: {{ quote $app.existingSecret }}
  items:
    - {key: {{ quote $app.secretKey }}, path: {{ $key }}.p8}
    {{- with $app.otherEnvironmentKeyId }}
    - {key: AuthKey_{{ . }}.p8, path: {{ $key }}.other.p8}
    {{- end }}
{{- with $app.fcm }}
- name: {{ quote .existingSecret }}
  items: [{key: {{ quote .secretKey }}, path: {{ $key }}.fcm.json}]
{{- end }}
{{- end }}
{{- range $app, $entries := .Values.phones.keys }}
{{- range $index, $entry := $entries }}
- name: {{ quote $entry.existingSecret }}
  items: [{key: {{ quote $entry.secretKey }}, path: {{ $app }}.phone-{{ $index }}}]
{{- end }}
{{- end }}
{{- if include "carillon.simulated" . }}
- name: {{ include "carillon.simulatorSecret" . | quote }}
  items: [{key: ca.pem, path: simulator-ca.pem}]
{{- end }}
{{- with (.Values.tls).existingSecret }}
- name: {{ quote . }}
  items: [{key: tls.crt, path: http.crt}, {key: tls.key, path: http.key}, {key: ca.crt, path: http-ca.crt}]
{{- end }}
{{- with and .Values.phones.enabled (.Values.phones.tls).existingSecret }}
- name: {{ quote . }}
  items: [{key: tls.crt, path: phones.crt}, {key: tls.key, path: phones.key}]
{{- end }}
{{- end }}

{{/*
The volumes of a node, except for its data. Takes a list of the root context and whether they are for the check hook.
There, a missing Secret must not keep the pod from starting and naming it, and the Secret NAME-check stands in for those
that the chart has yet to generate.
*/}}
{{- define "carillon.nodeVolumes" -}}
{{- $isCheck := last . }}
{{- $root := first . }}
{{- $name := include "carillon.fullname" $root }}
{{- $keys := $root.Values.keys -}}
- name: config
  configMap: {name: {{ $name }}-{{ ternary "check" "config" $isCheck }}}
- name: keys
  projected:
    defaultMode: 0440
    sources:
      {{- if and $isCheck (not $keys.existingSecret) }}
      - secret: {name: {{ $name }}-check, items: [{key: node-key, path: node.cluster.private_key}]}
      {{- end }}
      {{- range prepend $keys.extraSecrets ($keys.existingSecret | default (print $name "-keys")) }}
      - secret: {name: {{ quote . }}, optional: {{ $isCheck }}}
      {{- end }}
- name: secrets
  projected:
    defaultMode: 0440
    sources:
      - secret:
          name: {{ include "carillon.adminTokenSecret" $root | quote }}
          items: [{key: {{ quote $keys.adminToken.secretKey }}, path: admin-token}]
          optional: {{ or $isCheck (include "carillon.isTokenOptional" $root) }}
      {{- range include "carillon.secretFiles" $root | fromYamlArray }}
      {{- if and $isCheck (eq .name (print $name "-simulator")) (not $root.Values.simulator.existingSecret) }}
      {{- $_ := set . "name" (print $name "-check") }}
      {{- end }}
      - secret: {{ set . "optional" $isCheck | toJson }}
      {{- end }}
- name: tmp
  emptyDir: {}
{{- with $root.Values.extraVolumes }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
