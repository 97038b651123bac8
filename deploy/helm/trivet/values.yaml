# See docs/operate/kubernetes.md.

# Number of pods. A new cluster gets one shard for each. Change it with helm upgrade.
replicas: 3

# Refuse kubectl scale, which would skip the drain. Needs Kubernetes 1.30 and the cluster-wide right
# to manage ValidatingAdmissionPolicies and their bindings.
scaleGuard: false

# With false, empty pods always wait for a command, such as a restore from another repository.
autoJoin: true

image:
  repository: trivet
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

auth:
  # A Secret with the keys password and peer-secret (32 or more characters). Generated if empty.
  existingSecret: ""

tls:
  # A Secret with tls.crt, tls.key and ca.crt. It enables TLS for clients and between pods.
  existingSecret: ""
  # Whether clients need a certificate too.
  authClients: false

backup:
  # Either s3://BUCKET/PREFIX or a ReadWriteMany claim enables scheduled backups.
  s3: ""
  existingClaim: ""
  everySeconds: 86400
  # 0 keeps all backups.
  keep: 7
  # Archive the WAL, for point-in-time recovery.
  archiveLog: false
  # A Secret whose key backup-key encrypts the backups. Keep a copy outside Kubernetes.
  keySecret: ""

# Cold values move to this s3://BUCKET/PREFIX: docs/operate/tiering.md
tier:
  s3: ""
  localSize: 40%

# More directives, one per line: docs/reference/config.md
config: ""

# Kubernetes does not allow changing these after the installation.
persistence:
  size: 10Gi
  storageClass: ""

# The memory budget follows the limit.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# Spreading over zones and machines: ScheduleAnyway prefers it, and DoNotSchedule requires it.
# The spread must be even, so pods still share a machine if there are too few.
spread:
  zones: ScheduleAnyway
  hosts: DoNotSchedule
  # A pod label that names the pod's zone. It keeps each shard's members in three different zones
  # when there are more pods than zones. Set it at the installation.
  zoneLabel: ""

# How long a stopping pod keeps serving while it has a shard's only in-sync copy.
syncWaitSeconds: 120

service:
  type: ClusterIP
  annotations: {}

# A runner for each link that `kv mirror create` has made. This release's password applies to --to.
# docs/operate/mirrors.md
mirrors: {}
#  dr:
#    args: [--from=east.example:6379, --to=trivet:6379, --source-password-file=/secrets/link/password]
#    existingSecret: east   # mounted at /secrets/link
#    fromThisRelease: false   # true sends this release's password to --from as well
#    env: []
#    replicas: 2
#    resources: {limits: {memory: 1Gi}}

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# For KV_JAVA_OPTS and the AWS variables.
env: []
envFrom: []
# An existing account, such as one with a role for S3.
serviceAccountName: ""

clusterDomain: cluster.local
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
