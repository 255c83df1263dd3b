kind: JobSet
spec:
  network: {enableDNSHostnames: true, subdomain: net}
  failurePolicy: {maxRestarts: 2, restartStrategy: Recreate}
  replicatedJobs:
    - name: head
      template: {spec: {completionMode: Indexed, template: {spec: {nodeName: n1, containers: [{command: [head]}]}}}}
    - name: worker
      replicas: 2
      template: {spec: {backoffLimit: 1, template: {spec: {containers: [{command: [work]}]}}}}
