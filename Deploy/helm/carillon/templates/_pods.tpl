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

{{/* The spec of a pod that runs an admin command. Takes a list of the root context and the command's arguments. */}}
{{- define "carillon.adminPod" -}}
{{- $root := first . }}
{{- include "carillon.pod" $root }}
restartPolicy: Never
containers:
  - name: carillon
    {{- include "carillon.container" $root | nindent 4 }}
    args: {{ last . | toJson }}
    env:
      - name: CARILLON_URL
        value: http://{{ include "carillon.fullname" $root }}:7781
      - name: CARILLON_TOKEN
        valueFrom:
          secretKeyRef:
            name: {{ include "carillon.adminTokenSecret" $root | quote }}
            key: {{ $root.Values.keys.adminToken.secretKey | quote }}
    resources: {{- toYaml $root.Values.hooks.resources | nindent 6 }}
{{- end }}
