# docs/operate/helm.md explains the chart; values.schema.json has the limits of each value.

# Build deploy/Containerfile, and push it to a registry that the nodes reach.
image:
  repository: localhost/stoker
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

# The DNS domain of the Kubernetes cluster. Controllers store each other's names, so it cannot change later.
clusterDomain: cluster.local

# Where the pods of `stoker submit --image` run. Never the release's namespace: a job could mount its Secrets.
jobs:
  namespace: stoker-jobs
  createNamespace: true
  # A pod template for each queue, or "*" for all others. A namespace that one names must exist. For example:
  # research: {metadata: {namespace: research}, spec: {tolerations: [{key: research, operator: Exists}]}}
  podTemplates: {}

controllers:
  # 1 or 3.
  replicas: 1
  heap: 1g
  # Further settings as environment variables, such as STOKER_POLICY_PREEMPTION: priority.
  env: {}
  storage:
    size: 10Gi
    # Empty for the default class.
    className: ""
  serviceType: ClusterIP
  serviceAnnotations: {}
  # Names and addresses by which the API is called from outside.
  certificateNames: []
  resources:
    requests: {cpu: 500m, memory: 1536Mi}
  nodeSelector: {}
  tolerations: []
  # Without a high priority, other pods can preempt these.
  priorityClassName: ""
  podAnnotations: {}

scheduler:
  # extender: an unchanged kube-scheduler filters the nodes for each pod. direct: Stoker binds without it.
  # Empty: extender for a new release; an upgrade keeps what the release has.
  binding: ""
  # The values of schedulerName that Stoker serves.
  names: [stoker]
  # The rest is for kube-scheduler. One replica is active at a time.
  replicas: 2
  image:
    repository: registry.k8s.io/kube-scheduler
    # Empty for the cluster's version.
    tag: ""
  # Further flags, such as the cluster's --feature-gates.
  args: []
  resources:
    requests: {cpu: 100m, memory: 256Mi}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}

# A Secret with a URL such as jdbc:postgresql://HOST/DATABASE?user=NAME&password=PASSWORD.
# Without one, each controller keeps the history in SQLite on its volume.
history:
  secretName: ""
  secretKey: url

gateways:
  enabled: false
  # Used without autoscaling.
  replicas: 2
  heap: 512m
  env: {}
  # A Secret with tls.crt and tls.key, and ca.crt for the ServiceMonitor. Without one the chart makes a certificate.
  tlsSecret: ""
  serviceType: ClusterIP
  serviceAnnotations: {}
  autoscaling:
    enabled: true
    minReplicas: 2
    maxReplicas: 10
    # As in a HorizontalPodAutoscaler.
    metrics:
      - type: Resource
        resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
    behavior: {}
  resources:
    requests: {cpu: 500m, memory: 768Mi}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}

# Agents run jobs as processes in their own pod. Scheduling pods needs none.
agents:
  enabled: false
  heap: 256m
  env: {}
  # The node's key, logs and checkpoints, in a folder for each release below this one.
  hostPath: /var/lib/stoker-agents
  # Ask for all GPUs of a node here, such as limits: {nvidia.com/gpu: 8}, so that pods do not get them too.
  # Request the cores that jobs need as well. Without a value for cpu, a new DaemonSet requests 500m.
  resources: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
