kind: TrainJob
spec:
  runtimeRef: {name: torch-distributed, kind: ClusterTrainingRuntime}
  initializer: {model: {storageUri: hf://small}}
  trainer: {numNodes: 2, numProcPerNode: 4, image: trainer, command: [train], resourcesPerNode: {limits: {nvidia.com/gpu: 4}}}
