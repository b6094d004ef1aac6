{{- /*
A StatefulSet replaces one pod and waits until it is ready, which it cannot become while the others keep crashing. This
Job replaces those too, so that an upgrade or rollback can repair a cluster that is down.
*/}}
{{- define "carillon.rolloutPod" -}}
{{- $name := include "carillon.fullname" . }}
{{- $account := dict "automountServiceAccountToken" true "serviceAccountName" (print $name "-rollout") }}
{{- mergeOverwrite (include "carillon.pod" . | fromYaml) $account | toYaml }}
restartPolicy: Never
containers:
  - name: carillon
    {{- include "carillon.container" . | nindent 4 }}
    command: [bash, -c, {{ .Files.Get "files/rollout.sh" | quote }}, rollout]
    args: [{{ quote .Release.Namespace }}, {{ quote $name }}, {{ int .Values.hooks.timeoutSeconds | quote }}]
    resources: {{- toYaml .Values.hooks.resources | nindent 6 }}
{{- end }}
{{- /* hooks.rollout is missing after an upgrade from 0.3 with --reuse-values. */}}
{{- if dig "rollout" true .Values.hooks }}
{{- $name := include "carillon.fullname" . }}
{{- $metadata := include "carillon.metadata" (list . "-rollout" "rollout") -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $name }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    resourceNames:
      {{- range int .Values.replicaCount | until }}
      - {{ $name }}-{{ . }}
      {{- end }}
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-rollout}
subjects: [{kind: ServiceAccount, name: {{ $name }}-rollout, namespace: {{ quote .Release.Namespace }}}]
---
{{- $template := (include (print .Template.BasePath "/statefulset.yaml") . | fromYaml).spec.template | toJson }}
{{- $job := dict "root" . "name" "rollout" "spec" (include "carillon.rolloutPod" .) "watches" $template }}
{{ include "carillon.onceJob" $job }}
{{- end }}
