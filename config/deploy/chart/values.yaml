# The image in your registry. By default, it is named quorate and has the chart's version.
image: ""

# The number of pods. Each needs a machine of its own.
replicas: 3
# How many of the pods form the cluster. Never change it afterwards; add further pods with 'quorate nodes add'.
initialReplicas: 3
clusterDomain: cluster.local

# A pod needs twice the heap, 1.7 times the memory of its stores, and half a GiB.
heap: 1g
memory: 512MiB
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}

# Kubernetes refuses to change the size or the class of a running StatefulSet.
storage:
  size: 20Gi
  class: ""
  # A node refuses writes when less than this is free.
  reserve: 1GiB

tls:
  # A secret with tls.crt, tls.key and ca.crt.
  secret: quorate-tls

# The content of the access file. The role node must list the common name of the pods' certificate.
roles:
  certificates:
    node: [quorate-node]
    operator: [operator]
  tokens: []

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

# Further keys of node.yaml, such as preset or log.
settings: {}
