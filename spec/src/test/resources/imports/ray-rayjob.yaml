kind: RayJob
spec:
  entrypoint: python tune.py
  entrypointNumCpus: 1
  backoffLimit: 2
  rayClusterSpec:
    rayVersion: 2.54.0
    enableInTreeAutoscaling: true
    headGroupSpec: {rayStartParams: {num-cpus: "0"}, template: {spec: {containers: [{image: ray}]}}}
    workerGroupSpecs:
      - {groupName: gpu, replicas: 2, maxReplicas: 8, rayStartParams: {num-cpus: "4"}, template: {spec: {containers: [{command: [prepare], workingDir: /src}]}}}
