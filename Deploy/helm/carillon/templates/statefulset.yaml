{{- $name := include "carillon.fullname" . }}
{{- $selector := include "carillon.selector" (list . "node") }}
{{- if lt (sub .Values.terminationGracePeriodSeconds .Values.shutdownDelaySeconds) 20 }}
{{- fail "terminationGracePeriodSeconds must be at least shutdownDelaySeconds + 20, to leave time for the handoff" }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "carillon.metadata" (list . "" "node") | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-peers
  # No node becomes ready without a quorum, so the pods cannot start one by one.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (fromYaml $selector) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/config: {{ include "carillon.files" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "carillon.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      affinity:
        {{- with .Values.affinity }}{{ toYaml . | nindent 8 }}{{ else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- $selector | nindent 20 }}
        {{- end }}
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}{{ toYaml . | nindent 8 }}{{ else }}
        - maxSkew: 1
          topologyKey: {{ .Values.zones.label | quote }}
          whenUnsatisfiable: {{ .Values.zones.whenUnsatisfiable }}
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
        {{- end }}
      containers:
        - name: carillon
          {{- include "carillon.container" . | nindent 10 }}
          args: {{ prepend .Values.extraArgs "node" | toJson }}
          env:
            - name: CARILLON_CONFIG
              value: /etc/carillon/config/cluster.toml
            - name: CARILLON_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: CARILLON_THIS_NODE_ADVERTISE_HOST
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: CARILLON_THIS_NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.zones.label }}']"}}
            # These two are for commands run with kubectl exec.
            - name: CARILLON_URL
              value: http://127.0.0.1:7781
            - name: CARILLON_TOKEN_FILE
              value: /etc/carillon/secrets/admin-token
            {{- with .Values.proxy.existingSecret }}
            - name: CARILLON_NETWORK_PROXY_CREDENTIALS
              valueFrom: {secretKeyRef: {name: {{ quote . }}, key: {{ quote $.Values.proxy.secretKey }}}}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: producers, containerPort: 7701}
            - {name: control, containerPort: 7711}
            - {name: data, containerPort: 7721}
            - {name: http, containerPort: 7781}
            - {name: probes, containerPort: 7791}
            {{- if .Values.phones.enabled }}
            - {name: phones, containerPort: 7771}
            {{- end }}
          # A large database gets 15 minutes to load.
          startupProbe:
            httpGet: {path: /live, port: probes}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 450
          livenessProbe:
            httpGet: {path: /live, port: probes}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: probes}
            periodSeconds: 2
            timeoutSeconds: 5
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/carillon/config, readOnly: true}
            - {name: keys, mountPath: /etc/carillon/keys, readOnly: true}
            - {name: secrets, mountPath: /etc/carillon/secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: config
          configMap: {name: {{ $name }}}
        - name: keys
          projected:
            defaultMode: 0440
            sources:
              {{- range prepend .Values.keys.extraSecrets (.Values.keys.existingSecret | default (print $name "-keys")) }}
              - secret: {name: {{ quote . }}}
              {{- end }}
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: {{ include "carillon.adminTokenSecret" . | quote }}
                  items: [{key: {{ quote .Values.keys.adminToken.secretKey }}, path: admin-token}]
              {{- range $key, $app := include "carillon.apps" . | fromYaml }}
              - secret:
                  name: {{ quote $app.existingSecret }}
                  items: [{key: {{ quote $app.secretKey }}, path: {{ $key }}.p8}]
              {{- with $app.otherEnvironmentKeyId }}
              - secret:
                  name: {{ quote $app.existingSecret }}
                  items: [{key: AuthKey_{{ . }}.p8, path: {{ $key }}.other.p8}]
              {{- end }}
              {{- end }}
              {{- range $app, $entries := .Values.phones.keys }}
              {{- range $index, $entry := $entries }}
              - secret:
                  name: {{ quote $entry.existingSecret }}
                  items: [{key: {{ quote $entry.secretKey }}, path: {{ $app }}.phone-{{ $index }}}]
              {{- end }}
              {{- end }}
              {{- if include "carillon.simulated" . }}
              - secret:
                  name: {{ include "carillon.simulatorSecret" . | quote }}
                  items: [{key: ca.pem, path: simulator-ca.pem}]
              {{- end }}
        - name: tmp
          emptyDir: {}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}
