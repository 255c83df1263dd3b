apiVersion: batch.volcano.sh/v1alpha1
kind: Job
spec:
  maxRetry: 2
  minAvailable: 1
  plugins: {pytorch: [--port=23456], ssh: [--no-root]}
  tasks: [{replicas: 2, policies: [{event: TaskCompleted}], template: {spec: {containers: [{command: [train]}]}}}]
