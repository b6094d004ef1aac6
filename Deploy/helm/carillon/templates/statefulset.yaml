{{- $name := include "carillon.fullname" . }}
{{- $selector := include "carillon.selector" (list . "node") }}
{{- if lt (sub .Values.terminationGracePeriodSeconds .Values.shutdownDelaySeconds) 20 }}
{{- fail "terminationGracePeriodSeconds must be at least shutdownDelaySeconds + 20, to leave time for the handoff" }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and (eq (int $.Values.replicaCount) 1) (gt (int .spec.replicas) 1) }}
{{- fail "replicaCount cannot be lowered to 1, because three pods are voters: import into a new release" }}
{{- end }}
{{- $chart := dig "metadata" "labels" "helm.sh/chart" "" . | regexFind "[0-9]+\\.[0-9]+\\.[0-9]+" }}
{{- if and $chart (gt (int .spec.replicas) 1) }}
{{- if semverCompare "<0.10.0" $chart }}
{{- $stop := printf "stop all nodes with kubectl scale statefulset %s --replicas=0, and upgrade once they are gone" $name }}
{{- fail (printf "this release cannot run beside the nodes of %s: upgrade to 0.10 first, or %s" $chart $stop) }}
{{- end }}
{{- end }}
{{- $size := (first .spec.volumeClaimTemplates).spec.resources.requests.storage }}
{{- /* Kubernetes rewrites quantities, so only those in the same unit can be compared. */}}
{{- $wanted := $.Values.persistence.size }}
{{- if and (ne $size $wanted) (eq (trimAll "0123456789" $size) (trimAll "0123456789" $wanted)) }}
{{- $steps := printf "resize the claims, run kubectl delete statefulset %s --cascade=orphan, and upgrade again" $name }}
{{- fail (printf "persistence.size cannot change from %s to %s in a StatefulSet: %s" $size $wanted $steps) }}
{{- end }}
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
  # Without a partition, Kubernetes can recreate a deleted pod from the old template, which a repair must leave behind.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (fromYaml $selector) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/config: {{ include "carillon.files" . | sha256sum | quote }}
        {{- if and (not .Values.keys.existingSecret) (include "carillon.isConnected" .) }}
        # The kubelet takes a minute to update a volume. A restart revokes a token before helm upgrade --wait returns.
        checksum/tokens: {{ (include "carillon.generated" . | fromYaml).tokens | toJson | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "carillon.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- if (.Values.tls).existingSecret }}
      # Commands run with kubectl exec reach their own node by the name in the certificate, even while it is not ready.
      hostAliases: [{ip: 127.0.0.1, hostnames: [{{ include "carillon.host" . }}]}]
      {{- end }}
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
          {{- if .Values.maintenance }}
          command: [bash, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
          {{- else }}
          args: {{ prepend .Values.extraArgs "node" | toJson }}
          {{- end }}
          env: {{- include "carillon.nodeEnvironment" (list . "") | nindent 12 }}
          ports:
            - {name: producers, containerPort: 7701}
            - {name: control, containerPort: 7711}
            - {name: data, containerPort: 7721}
            - {name: http, containerPort: 7781}
            - {name: probes, containerPort: 7791}
            {{- if .Values.phones.enabled }}
            - {name: phones, containerPort: 7771}
            {{- end }}
          {{- if not .Values.maintenance }}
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
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts: {{- include "carillon.nodeMounts" . | nindent 12 }}
      volumes: {{- include "carillon.nodeVolumes" (list . false) | nindent 8 }}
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
