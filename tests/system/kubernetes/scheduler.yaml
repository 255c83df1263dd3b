# kube-scheduler with Stoker as its extender. Replace the two variables; under TLS, give each extender
# tlsConfig: {caFile: ca.pem, certFile: scheduler.pem, keyFile: scheduler.pem}.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection:
  kubeconfig: "${KUBECONFIG}"
  qps: 500
  burst: 1000
leaderElection:
  resourceName: stoker-scheduler
# Stoker plans with all suitable nodes, including full ones, on which it may preempt.
percentageOfNodesToScore: 100
# Pods that wait at a limit are retried this often. Stoker keeps a place for 45 s.
podMaxBackoffSeconds: 20
profiles:
  - schedulerName: stoker
    plugins:
      multiPoint:
        disabled:
          - name: NodeResourcesFit
          - name: DefaultPreemption
# Each entry has its own connections and timeout. All pods wait behind a filter call; a bind waits for its gang or its queue.
extenders:
  - urlPrefix: "${STOKER_SERVER}/extender"
    filterVerb: filter
    nodeCacheCapable: true
    httpTimeout: 10s
  - urlPrefix: "${STOKER_SERVER}/extender"
    bindVerb: bind
    nodeCacheCapable: true
    httpTimeout: 10m
