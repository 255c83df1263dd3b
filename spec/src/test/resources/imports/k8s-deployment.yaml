apiVersion: apps/v1
kind: Deployment
metadata: {name: chat, namespace: models}
spec:
  replicas: 4
  minReadySeconds: 5
  progressDeadlineSeconds: 900
  selector: {matchLabels: {app: chat}}
  strategy: {rollingUpdate: {maxSurge: 30%, maxUnavailable: 1}}
  template:
    metadata: {labels: {app: chat}}
    spec:
      containers:
        - name: server
          image: server
          command: [echo, --port, "8000", --tokens, "8000"]
          ports: [{containerPort: 8000}]
          readinessProbe: {httpGet: {path: /ready, port: 8000, scheme: HTTP}, periodSeconds: 2, timeoutSeconds: 3, initialDelaySeconds: 9}
          livenessProbe: {tcpSocket: {port: 8000}, failureThreshold: 5}
          startupProbe: {exec: {command: [check]}}
