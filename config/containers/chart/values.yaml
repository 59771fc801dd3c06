# The values of the chart. docs/operate/kubernetes.md has the steps. NAME is the release's name, with
# "-cartwheel" behind it unless it contains that word.

# Set these before the first install: an upgrade that would change NAME is refused.
nameOverride: "" # in place of the word "cartwheel"; each alias in a parent chart needs its own
fullnameOverride: "" # in place of NAME

image: "" # required: your build of the Containerfile, of this chart's version
imagePullPolicy: "" # empty: as Kubernetes chooses by the tag
imagePullSecrets: [] # such as [{name: registry}]

nodes: 3 # Each needs a host of its own. Before you lower this, the last nodes must leave.
shards: 1 # processes of each node, for more than two cores
settings: {} # of cartwheel.cfg(5), such as {log/level: info, repair/rate: 64MB}
options: [] # further arguments of cartwheeld
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi} # The cache takes a quarter.
storage: # of each node; kubernetes.md has the steps for a later change of the size
  size: 10Gi
  className: "" # empty: the default class

# For a trial: lets nodes share a host, so one host is enough. With fewer than three hosts, the loss
# of one can then stop the cluster, and lose acknowledged writes. A pod's move can also move data.
shareHosts: false
# Spreads the nodes evenly over three zones or more, and sets node/zone. More than three nodes need
# Kubernetes 1.35 for that.
zones: false

# For all objects, except the nodes' claims. Pods get these labels too. The label `app` is the chart's own.
commonLabels: {}
commonAnnotations: {}

# For all pods, also those of hooks.
nodeSelector: {}
tolerations: []
affinity: {} # It adds to the nodes' anti-affinity, which only shareHosts removes.
podLabels: {}
podAnnotations: {}
priorityClassName: ""
podSecurityContext: # The image's user is 7101. Choose another one before the first install.
  runAsNonRoot: true
  fsGroup: 7101 # null: the platform chooses, as OpenShift does; the volumes need some group
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext: # of the chart's own containers; each has a writeable TMPDIR
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
  readOnlyRootFilesystem: true
serviceAccount: # No pod needs rights in Kubernetes.
  create: false
  name: "" # empty: NAME with `create`, and otherwise the namespace's default
  annotations: {}
  automount: false

# A Secret of yours, in place of the one that the chart makes. `helm template` and Argo CD require it,
# because each rendering would make a new secret. Its keys are:
#   CARTWHEEL_SECRET          from `cartwheel secret new`
#   CARTWHEEL_REDIS_PASSWORD  without it, the Redis gateways admit only users' tokens
#   CARTWHEEL_HTTP_TOKEN      required with http.enabled
#   CARTWHEEL_WEB_PASSWORD    required with web.enabled
existingSecret: ""
# Lets the nodes start without that Secret. Each pod that reaches them may then read and write all keys.
allowOpen: false

tls: # for the gateways and the dashboard; turning it on or off cuts off running applications
  enabled: false
  # A Secret with tls.crt and tls.key, such as cert-manager's. The certificate needs the name
  # NAME-redis.NAMESPACE.svc, and those of the other Services that you use.
  existingSecret: ""

# Allows `helm upgrade` while a node is down, or the rollout is held. If a second node stops, commands fail.
upgradeWhileDown: false

redis: # gateways at NAME-redis:6379
  enabled: true
  replicas: 2
  sessions: [] # for --sessions: express, django, rails, php, opencart, "express=shop:*", or a pattern
  options: [] # of `cartwheel redis`, such as [--relaxed, "cache:*"]
  # A Service also takes annotations, ipFamilyPolicy, externalTrafficPolicy, loadBalancerClass and
  # loadBalancerSourceRanges. Admit clients from outside under networkPolicy.clients too.
  service: {type: ClusterIP}
  resources:
    requests: {cpu: 150m, memory: 128Mi} # Without a request, a gateway starves on a busy host.
    limits: {memory: 1Gi}

http: # gateways at NAME-http:7190
  enabled: false
  replicas: 2
  options: [] # of `cartwheel http`
  service: {type: ClusterIP}
  resources:
    requests: {cpu: 150m, memory: 128Mi}
    limits: {memory: 1Gi}

web: # the dashboard at NAME-web:7180
  enabled: false
  options: [] # of `cartwheel web`, such as [--operate]
  service: {type: ClusterIP}
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 512Mi}

backup: # the continuous backup, in /backup/keys on the claim NAME-backup
  enabled: false
  options: [] # of `cartwheel export --follow`, such as [--keep, 30d]
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}
  storage:
    size: 30Gi
    className: ""
  # Further containers, such as one that ships the backup. The claim is the volume `backup`.
  extraContainers: []
  extraVolumes: []
  extraVolumeMounts: [] # of the backup's container

prometheus: # These need the Prometheus Operator.
  monitors: false # The dashboard has the nodes' metrics, so it then runs; it shows keys only with web.enabled.
  rules: false
  labels: {} # by which your Prometheus selects both

networkPolicy: # It admits the pods of this namespace, and these peers of a NetworkPolicy.
  enabled: true
  clients: [] # to the gateways, and to the nodes' ports for clients
  monitors: # to the dashboard and the metrics, with prometheus.monitors
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}
