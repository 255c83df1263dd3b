{{- $values := .Values.controllers }}
{{- $component := list $ "controller" }}
{{- $service := printf "%s-controller.%s.svc" .Release.Name .Release.Namespace }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "stoker.metadata" (list $ "controller" "controller") | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  serviceName: {{ .Release.Name }}-peers
  # No controller is ready without a majority, so they cannot start one after another.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "stoker.selector" $component | nindent 6 }}
  template:
    metadata:
      labels: {{- include "stoker.selector" $component | nindent 8 }}
      {{- include "stoker.annotations" $values.podAnnotations | nindent 6 }}
    spec:
      serviceAccountName: {{ .Release.Name }}-controller
      {{- include "stoker.pod" (list $ $values) | nindent 6 }}
      {{- include "stoker.nonRootPod" $component | nindent 6 }}
      containers:
        - name: controller
          command: [bash, -c, {{ .Files.Get "files/controller.sh" | quote }}]
          {{- include "stoker.container" (list $ $values list) | nindent 10 }}
            - {name: STOKER_NODE_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: STOKER_LISTEN, value: 0.0.0.0}
            - {name: STOKER_ADVERTISE, value: "$(STOKER_NODE_NAME).{{ include "stoker.domain" . }}"}
            - name: STOKER_CERTIFICATE_NAMES
              value: {{ concat (list $service (print $service "." .Values.clusterDomain)) $values.certificateNames | join "," | quote }}
            - {name: STOKER_KUBECONFIG, value: in-cluster}
            - {name: STOKER_KUBE_NAMESPACE, value: {{ quote .Values.jobs.namespace }}}
            - {name: STOKER_KUBE_TEMPLATE_NAMESPACE, value: {{ quote .Release.Namespace }}}
            - {name: STOKER_KUBE_RELEASE, value: {{ quote .Release.Name }}}
            {{- $scheduler := include "stoker.scheduler" . | fromJson }}
            - {name: STOKER_KUBE_BINDING, value: {{ $scheduler.binding }}}
            - {name: STOKER_KUBE_SCHEDULER_NAMES, value: {{ join "," $scheduler.names | quote }}}
            # For commands under `kubectl exec`.
            - {name: STOKER_SERVER, value: "https://localhost:8000"}
            {{- with .Values.history.secretName }}
            - name: STOKER_HISTORY
              valueFrom: {secretKeyRef: {name: {{ quote . }}, key: {{ quote $.Values.history.secretKey }}}}
            {{- end }}
          ports:
            - {name: https, containerPort: 8000}
            - {name: raft, containerPort: 8001}
            - {name: agents, containerPort: 8002}
          # Ten minutes for a join token and the journal.
          startupProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 3
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            timeoutSeconds: 10
            failureThreshold: 6
          volumeMounts:
            - {name: data, mountPath: /var/lib/stoker}
            - {name: tmp, mountPath: /tmp}
            - {name: join, mountPath: /join, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: join, secret: {secretName: {{ .Release.Name }}-controller-join}}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $values.storage.size }}}}
        {{- with $values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "stoker.metadata" (list $ "controller" "controller") | nindent 2 }}
  {{- include "stoker.annotations" $values.serviceAnnotations | nindent 2 }}
spec:
  type: {{ $values.serviceType }}
  selector: {{- include "stoker.selector" $component | nindent 4 }}
  ports: [{name: https, port: 8000}]
---
apiVersion: v1
kind: Service
metadata: {{- include "stoker.metadata" (list $ "controller" "peers") | nindent 2 }}
spec:
  clusterIP: None
  # Controllers must find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{- include "stoker.selector" $component | nindent 4 }}
  ports: [{name: raft, port: 8001}, {name: agents, port: 8002}]
---
{{ include "stoker.leaderSecret" (list $ "controller" "controller-join") }}
---
{{ include "stoker.disruptionBudget" $component }}
