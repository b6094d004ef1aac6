{{- /*
Checks the new configuration with the new image before anything else changes. Running pods share the ConfigMap, so a
mistake in it would stop each of them at its next restart. A rollback is checked too: its target may be a revision that
was refused.
*/}}
{{- define "carillon.checkHook" -}}
{{- include "carillon.metadata" (list (first .) "-check" "check") }}
annotations:
  helm.sh/hook: pre-upgrade,pre-rollback
  helm.sh/hook-weight: {{ last . | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- /* hooks.check is missing after an upgrade from 0.3 with --reuse-values. */}}
{{- if dig "check" true .Values.hooks }}
{{- $name := include "carillon.fullname" . -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "carillon.checkHook" (list . -20) | nindent 2 }}
data:
  {{- include "carillon.files" . | nindent 2 }}
{{- $hasOwnSimulator := and (include "carillon.simulated" .) (not .Values.simulator.existingSecret) }}
{{- if or $hasOwnSimulator (not .Values.keys.existingSecret) }}
---
# Stand-ins that no running node or simulator knows.
apiVersion: v1
kind: Secret
metadata: {{- include "carillon.checkHook" (list . -20) | nindent 2 }}
data:
  node-key: {{ randAlphaNum 40 | b64enc }}
  {{- include "carillon.simulatorCredentials" . | nindent 2 }}
  {{- include "carillon.simulatorAccount" . | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "carillon.checkHook" (list . -10) | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: {{ int .Values.hooks.timeoutSeconds }}
  template:
    metadata:
      labels: {{- include "carillon.selector" (list . "check") | nindent 8 }}
    spec:
      {{- include "carillon.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: carillon
          {{- include "carillon.container" . | nindent 10 }}
          command: [bash, -c, {{ .Files.Get "files/check.sh" | quote }}, check]
          # The check has no database to restore.
          args: {{ without .Values.extraArgs "--restored" | toJson }}
          env:
            {{- include "carillon.nodeEnvironment" (list . (print $name "-0")) | nindent 12 }}
            - name: INSTALLED
              valueFrom: {configMapKeyRef: {name: {{ $name }}-scale, key: replicas, optional: true}}
          resources: {{- toYaml .Values.hooks.resources | nindent 12 }}
          volumeMounts: {{- include "carillon.nodeMounts" . | nindent 12 }}
      volumes:
        - name: data
          emptyDir: {}
        {{- include "carillon.nodeVolumes" (list . true) | nindent 8 }}
{{- end }}
