kind: PyTorchJob
spec:
  elasticPolicy: {minReplicas: 1, maxReplicas: 4, maxRestarts: 100, rdzvBackend: c10d, nProcPerNode: 2}
  runPolicy: {backoffLimit: 1, cleanPodPolicy: All, schedulingPolicy: {queue: nlp, minAvailable: 2}}
  pytorchReplicaSpecs:
    Worker:
      replicas: 2
      restartPolicy: OnFailure
      template: {spec: {nodeSelector: {nvidia.com/gpu.product: H100}, containers: [{command: [train]}]}}
