{{- if include "carillon.simulated" . }}
{{- $selector := include "carillon.selector" (list . "simulator") }}
{{- $metadata := include "carillon.metadata" (list . "-simulator" "simulator") }}
{{- $secret := include "carillon.simulatorSecret" . -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- $metadata | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $selector | nindent 8 }}
      annotations:
        # A restart loses the simulated channels and phones, so only the simulator's own settings cause one.
        {{- $settings := list (include "carillon.simulated" .) .Values.simulator.phones .Values.config.simulator }}
        {{- if include "carillon.simulatesAndroid" . }}{{ $settings = append $settings "android" }}{{ end }}
        checksum/config: {{ toJson $settings | sha256sum | quote }}
    spec:
      {{- include "carillon.pod" . | nindent 6 }}
      containers:
        - name: simulator
          {{- include "carillon.container" . | nindent 10 }}
          args: [apns-simulator, --watch]
          env:
            - {name: CARILLON_CONFIG, value: /etc/carillon/config/cluster.toml}
          ports:
            - {name: send, containerPort: 7443}
            - {name: manage, containerPort: 7444}
          readinessProbe:
            tcpSocket: {port: send}
            periodSeconds: 2
          resources: {{- toYaml .Values.simulator.resources | nindent 12 }}
          volumeMounts:
            - {name: config, mountPath: /etc/carillon/config, readOnly: true}
            - {name: credentials, mountPath: /etc/carillon/simulator, readOnly: true}
            - {name: run, mountPath: /run/carillon}
      volumes:
        - name: config
          configMap: {name: {{ include "carillon.fullname" . }}-config}
        - name: credentials
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        - name: run
          emptyDir: {}
---
apiVersion: v1
kind: Service
metadata: {{- $metadata | nindent 2 }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
    - {name: send, port: 7443, targetPort: send}
    - {name: manage, port: 7444, targetPort: manage}
{{- if not .Values.simulator.existingSecret }}
---
apiVersion: v1
kind: Secret
metadata: {{- $metadata | nindent 2 }}
{{- $old := lookup "v1" "Secret" .Release.Namespace $secret }}
type: {{ $old.type | default (include "carillon.secretType" .) }}
data:
  {{- with $old.data }}{{ toYaml . | nindent 2 }}{{ else }}
  {{- include "carillon.simulatorCredentials" . | nindent 2 }}
  {{- end }}
  {{- if not (hasKey ($old.data | default dict) "service-account.json") }}
  {{- include "carillon.simulatorAccount" . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
