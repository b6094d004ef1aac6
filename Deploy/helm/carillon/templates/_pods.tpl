{{/* Fields that all pods share. */}}
{{- define "carillon.pod" -}}
automountServiceAccountToken: false
# Service links would be read as CARILLON_ settings.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- $optional := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName" }}
{{- range $field, $value := $optional }}
{{- if $value }}
{{ dict $field $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* Fields that all containers share. */}}
{{- define "carillon.container" -}}
{{- $image := .Values.image }}
{{- $tag := $image.tag | default .Chart.AppVersion | toJson | trimAll "\"" -}}
image: {{ print $image.repository (empty $image.digest | ternary (print ":" $tag) (print "@" $image.digest)) | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/*
The spec of a pod that calls the API. Takes a map of root and container, which holds the container's own fields.
Optional are volumes, and token, the key of another token in the admin's Secret.
*/}}
{{- define "carillon.clientPod" -}}
{{- $root := .root }}
{{- $tls := ($root.Values.tls).existingSecret }}
{{- $volumes := .volumes | default list }}
{{- $mounts := .container.volumeMounts | default list }}
{{- if $tls }}
{{- $items := list (dict "key" "ca.crt" "path" "ca.crt") }}
{{- $volumes = append $volumes (dict "name" "ca" "secret" (dict "secretName" $tls "items" $items)) }}
{{- $mounts = append $mounts (dict "name" "ca" "mountPath" "/etc/carillon/ca" "readOnly" true) }}
{{- end }}
{{- include "carillon.pod" $root }}
restartPolicy: Never
containers:
  - name: carillon
    {{- include "carillon.container" $root | nindent 4 }}
    {{- omit .container "env" "volumeMounts" | toYaml | nindent 4 }}
    env:
      {{- if $tls }}
      - {name: CARILLON_URL, value: "https://{{ include "carillon.host" $root }}:7781"}
      - {name: CARILLON_CA_FILE, value: /etc/carillon/ca/ca.crt}
      {{- else }}
      - {name: CARILLON_URL, value: "http://{{ include "carillon.fullname" $root }}:7781"}
      {{- end }}
      - name: CARILLON_TOKEN
        valueFrom:
          secretKeyRef:
            name: {{ include "carillon.adminTokenSecret" $root | quote }}
            key: {{ .token | default $root.Values.keys.adminToken.secretKey | quote }}
            optional: {{ include "carillon.isTokenOptional" $root }}
      {{- with .container.env }}{{ toYaml . | nindent 6 }}{{ end }}
    resources: {{- toYaml $root.Values.hooks.resources | nindent 6 }}
    volumeMounts: {{ toJson $mounts }}
volumes: {{ toJson $volumes }}
{{- end }}

{{/*
A Job that runs once for each change of what it watches. It is no hook, so it runs while Helm waits for the release.
Takes a map of root, name, spec, which is that of its pod, and optionally watches. A Job cannot be changed, so its name
ends with a hash.
*/}}
{{- define "carillon.onceJob" -}}
{{- $suffix := printf "-%s-%s" .name (print .spec .watches | sha256sum | trunc 8) -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "carillon.shortMetadata" (list .root $suffix .name 63) | nindent 2 }}
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: {{- include "carillon.selector" (list .root .name) | nindent 8 }}
    spec: {{- .spec | nindent 6 }}
{{- end }}
