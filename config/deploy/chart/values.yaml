# A value that is shown as a comment has that default. Your own replaces it as a whole, where Helm would otherwise merge the two.

# The image in your registry. By default, it is named quorate and has the chart's version.
image: ""
imagePullPolicy: ""
# Such as [{name: registry}].
imagePullSecrets: []

# The number of pods. Each needs a machine of its own.
replicas: 3
# How many of the pods form the cluster. Never change it afterwards; add further pods with 'quorate nodes add'.
initialReplicas: 3
clusterDomain: cluster.local

# A pod needs twice the heap, 1.7 times the memory of its stores, and half a GiB.
heap: 1g
memory: 512MiB
# resources:
#   requests: {cpu: "1", memory: 4Gi}
#   limits: {memory: 4Gi}
# Further options for the JVM, such as [-XX:+UseZGC]. They come after the chart's own, and so override them.
jvmOptions: []

# How long a pod may take to stop. Allow some seconds more than settings.drain, which is 10s by default.
terminationGracePeriodSeconds: 30
readinessPath: /serving

# Kubernetes refuses to change the size or the class of a running StatefulSet.
storage:
  size: 20Gi
  class: ""
  # A node refuses writes when less than this is free.
  reserve: 1GiB

tls:
  # A secret with tls.crt, tls.key and ca.crt.
  secret: quorate-tls

# The content of the access file. The role node must list the common name of the pods' certificate. No pod starts without that role,
# so it alone keeps its default if you omit it.
# roles:
#   certificates:
#     node: [quorate-node]
#     operator: [operator]
#   tokens: []

backups:
  # Where the cluster may write backups: S3 prefixes, or /var/backups/quorate.
  places: []
  # The keys endpoint and region, for a server other than AWS.
  s3: {}
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""
  # A secret with archive.key, which encrypts the backups.
  keySecret: ""
  # A claim that all pods can write. It is mounted at /var/backups/quorate.
  claim: ""

# Further keys of node.yaml, such as preset, log or httpOrigins.
settings: {}

serviceAccount:
  # Whether the chart creates the account, by default with the name quorate. Otherwise a name selects one that exists.
  create: false
  name: ""
  # Such as the role with which the pods reach S3.
  annotations: {}
  # Quorate does not call the Kubernetes API.
  automountToken: false

# The service quorate-client. The certificate and settings.httpHosts need each further name under which it is reached.
clientService:
  type: ClusterIP
  annotations: {}

# These are the fields of a pod. A constraint without a labelSelector selects the chart's pods.
topologySpreadConstraints:
  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}
nodeSelector: {}
tolerations: []
priorityClassName: ""
# affinity:
#   podAntiAffinity:
#     requiredDuringSchedulingIgnoredDuringExecution:
#       - topologyKey: kubernetes.io/hostname
#         labelSelector: {matchLabels: {app.kubernetes.io/name: quorate}}
# podSecurityContext:
#   runAsNonRoot: true
#   runAsUser: 10001
#   runAsGroup: 10001
#   fsGroup: 10001
#   fsGroupChangePolicy: OnRootMismatch
#   seccompProfile: {type: RuntimeDefault}
# securityContext:
#   allowPrivilegeEscalation: false
#   readOnlyRootFilesystem: true
#   capabilities: {drop: [ALL]}

# These are added to the chart's own.
podLabels: {}
podAnnotations: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
