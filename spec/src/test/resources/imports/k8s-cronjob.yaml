apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly, annotations: {owner: nlp}}
spec:
  schedule: "@midnight"
  timeZone: Europe/Paris
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 60
  jobTemplate:
    spec:
      backoffLimit: 2
      ttlSecondsAfterFinished: 60
      podFailurePolicy:
        rules:
          - {action: FailJob, onExitCodes: {containerName: main, operator: In, values: [42]}}
          - {action: Ignore, onExitCodes: {operator: In, values: [43]}}
          - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
      template:
        metadata: {labels: {team: nlp}}
        spec:
          restartPolicy: Never
          nodeSelector: {disk: nvme, kubernetes.io/os: linux}
          tolerations: [{key: gpu}]
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms:
                  - matchExpressions:
                      - {key: zone, operator: In, values: [a, b]}
                      - {key: kubernetes.io/hostname, operator: NotIn, values: [n1, n2]}
                      - {key: nvidia.com/gpu.product, operator: In, values: [H100]}
          containers:
            - name: main
              command: [train]
              workingDir: /src
              ports: [{containerPort: 6006}]
              env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: hf, key: token}}}]
              resources:
                requests: {cpu: 2}
                limits: {cpu: 4, nvidia.com/gpu: 1, ephemeral-storage: 20Gi, vpc.amazonaws.com/efa: 4, hugepages-2Mi: 1Gi}
            - {name: logger, image: logger}
