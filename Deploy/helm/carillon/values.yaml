# See Docs/Kubernetes.md. Setting names in snake_case are those of Docs/Reference/Configuration.md.

image:
  # The released chart names the released image. In a clone, build Deploy/Dockerfile and push it to your registry.
  repository: localhost/carillon
  # Defaults to the chart's appVersion.
  tag: ""
  # Takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Nodes are named after their pods, so these two cannot change after the installation.
nameOverride: ""
fullnameOverride: ""

# At least 3, or 1 for staging. The first three pods are the voters. Change it with helm upgrade, which drains
# departing nodes.
replicaCount: 3

# Stops all nodes, and leaves idle pods on their volumes for commands such as carillon cluster recover.
maintenance: false

# Your apps by name. Without any, the chart runs the APNs simulator with the app "cricket".
apps: {}
#  ride:
#    bundleId: com.example.ride
#    teamId: ABCDE12345
#    keyId: ABC123DEFG
#    existingSecret: apns              # holds the .p8
#    secretKey: AuthKey_ABC123DEFG.p8  # the default
#    otherEnvironmentKeyId: DEF456GHIJ  # optional: AuthKey_DEF456GHIJ.p8 in the same Secret, for the other environment
#    environment: production           # the default; or sandbox, or simulator, which needs only bundleId
#    fcm:                              # optional: also send to Android. With the simulator, write fcm: {}
#      existingSecret: firebase        # holds the Firebase service account's key
#      secretKey: service-account.json # the default
#      perMinute: 600000               # the default: the Firebase project's quota

# Sections of cluster.toml, merged over what the chart writes. A change restarts the pods one at a time.
# Every producer, reader and admin gets an HTTP token. Set one to null to remove it.
config:
  producer:
    server:
      apps: ["*"]
      prefixes: [""]
      devices: [""]
      starts: [""]
      makes_channels: true
  reader:
    eyes:
      payloads: true
  admin:
    # The chart's hooks and test run as this admin.
    ops:
      apps: ["*"]
# TOML that is appended to cluster.toml. It cannot repeat a section.
extraConfig: ""
# Files beside cluster.toml by name, such as schemas and CA certificates.
extraFiles: {}

keys:
  # A Secret with the node key and the token hashes, instead of generated ones. Needed with helm template.
  existingSecret: ""
  # Required with existingSecret: the Secret and key that hold an admin's HTTP token.
  adminToken:
    existingSecret: ""
    secretKey: admin.ops
  # Secrets with more keys, such as producer.scores.key for a ZeroMQ producer.
  extraSecrets: []

tls:
  # Serves the HTTP API over TLS: a Secret with tls.crt, tls.key and ca.crt, for the name FULLNAME.NAMESPACE.svc.
  existingSecret: ""

# Exports the cluster to a volume on a schedule.
backup:
  enabled: false
  schedule: "17 3 * * *"
  # How many exports to keep. The volume needs room for one more, and for the last one before a loss of data.
  keep: 7
  # The age of the last export at which CarillonBackupOld fires: 26 hours.
  alertAfterSeconds: 93600
  size: 10Gi
  # Empty uses the default class, and "-" uses none.
  storageClass: ""
  # A claim of your own, instead of the two values above.
  existingClaim: ""

# An HTTP CONNECT proxy toward APNs.
proxy:
  url: ""
  noProxy: []
  # A Secret and key that hold USER:PASSWORD.
  existingSecret: ""
  secretKey: credentials
# Addresses or CIDR ranges whose X-Forwarded-For header is trusted, such as those of your ingress controller.
trustedProxies: []

simulator:
  # Simulated phones that subscribe to every new channel.
  phones: 1
  # A Secret with the files of a simulator's credentials directory, instead of generated ones.
  existingSecret: ""
  resources:
    requests: {cpu: 50m, memory: 64Mi}

hooks:
  # When an upgrade drains and resumes nodes. "auto" does so if the replica count changes, which helm template cannot
  # detect. The other values are "always" and "never".
  scaling: auto
  # Checks the new configuration and its Secrets before an upgrade or rollback changes anything.
  check: true
  # Replaces crashed pods during a rollout, which would otherwise wait for them. Creates a Role for this release's pods.
  rollout: true
  timeoutSeconds: 600
  resources:
    requests: {cpu: 10m, memory: 32Mi}

persistence:
  size: 10Gi
  # Empty uses the default class, and "-" uses none.
  storageClass: ""

# Enough for a trial. For production, see the sizing in Docs/Production.md.
resources:
  requests: {cpu: 100m, memory: 256Mi}

service:
  # Before you expose HTTP, set tls.existingSecret or terminate TLS in front of it.
  type: ClusterIP
  annotations: {}

ingress:
  enabled: false
  className: ""
  annotations: {}
  host: ""
  tlsSecret: ""

# The listener at which phones register directly (Docs/Protocol/Phones.md).
phones:
  enabled: false
  tls:
    # A Secret with tls.crt and tls.key. Without it, terminate TLS in front of the listener.
    existingSecret: ""
  # The keys that verify JWTs, by app. List two during a rotation.
  keys: {}
  #  ride:
  #    - {algorithm: HS256, existingSecret: phone-keys, secretKey: current}
  service:
    type: ClusterIP
    annotations: {}
  ingress:
    enabled: false
    className: ""
    annotations: {}
    host: ""
    tlsSecret: ""
  # NetworkPolicy peers that may connect.
  clients:
    - namespaceSelector: {}

networkPolicy:
  enabled: false
  # NetworkPolicy peers that may use HTTP and ZeroMQ. Include your ingress controller.
  clients:
    - podSelector: {}
  # Peers that may read metrics.
  monitoring:
    - namespaceSelector: {}

serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}

prometheusRule:
  enabled: false
  labels: {}

# The Grafana dashboard, as a ConfigMap for Grafana's sidecar.
dashboard:
  enabled: false
  # Defaults to grafana_dashboard: "1".
  labels: {}

podDisruptionBudget:
  enabled: true

zones:
  # The label of Kubernetes nodes over which pods are spread. A node reads its zone from the same label of its pod.
  label: topology.kubernetes.io/zone
  # DoNotSchedule makes the spread mandatory.
  whenUnsatisfiable: ScheduleAnyway
# Replaces the spread over zones.
topologySpreadConstraints: []
# Replaces the preference for separate machines.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
serviceAccountName: ""
podAnnotations: {}
podLabels: {}
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# How long a stopping node keeps serving while load balancers remove it.
shutdownDelaySeconds: 5
terminationGracePeriodSeconds: 60

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 900
  runAsGroup: 900
  fsGroup: 900
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
