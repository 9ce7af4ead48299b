# docs/operate/kubernetes.md says how to install the chart, and how to create the Secrets that it names.
# A changed value reaches a node when you delete its pod.

# Required: Stator's image in your registry, with its tag.
image: ""
# The names of the Secrets that give access to that registry.
imagePullSecrets: []

# Required: for each of Stator's three zones, the value of zoneLabel on the machines that run its pods.
zones:
  a: ""
  b: ""
  c: ""
zoneLabel: topology.kubernetes.io/zone

# Required: the Secret whose entry credentials.yaml lists the clients' access keys.
credentialsSecret: ""

# TLS between the nodes. Without it, only the NetworkPolicy protects their port.
rpcTls:
  enabled: true
  # Required if enabled: the Secret with authority.crt, and with POD.crt and POD.key for each pod.
  secret: ""
  # False while you turn on TLS in a running cluster.
  required: true

# Backups and point-in-time recovery need an archive. Keep its bucket outside this Kubernetes cluster.
archive:
  enabled: true
  # Required if enabled: s3://BUCKET/PREFIX
  url: ""
  # The URL of the S3 server. Empty means Amazon S3.
  endpoint: ""
  # The Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION.
  # Required if enabled, unless serviceAccountName gives access to the bucket.
  secret: ""

# The volume of each pod. Kubernetes refuses to change these values after the installation.
storage:
  size: 20Gi
  # Empty means the default StorageClass.
  className: ""

# The processors that each pod requests, and its memory, which is also its limit.
cpu: 1
memory: 2Gi

# For how many seconds a stopping node serves on, while Kubernetes takes it out of the Service.
# 0 leaves the key out of the configuration, for an image that does not know it.
shutdownDelay: 15

# Every pod serves its metrics at port 9464. The objects below need the Prometheus Operator.
monitoring:
  # Scrapes the pods as the job "stator".
  podMonitor: false
  # Adds Stator's alerting rules.
  prometheusRule: false
  # The labels by which your Prometheus selects both objects.
  labels: {}

# Further keys of docs/reference/configuration.md, such as {region: us-east-1, featureLevel: 10}.
config: {}
# Further Secrets, for the files that these keys name. Each is mounted at /etc/stator-secrets/NAME.
extraSecrets: []
# Further environment variables, as in a container's env.
env: []

serviceAccountName: ""
tolerations: []
