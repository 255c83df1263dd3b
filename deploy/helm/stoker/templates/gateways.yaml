{{- if .Values.gateways.enabled }}
{{- $values := .Values.gateways }}
{{- $component := list $ "gateway" }}
{{- $metadata := include "stoker.metadata" (list $ "gateway" "gateway") | nindent 2 }}
{{- $tls := include "stoker.gatewayTlsSecret" . }}
apiVersion: apps/v1
kind: Deployment
metadata: {{- $metadata }}
spec:
  {{- if not $values.autoscaling.enabled }}
  replicas: {{ $values.replicas }}
  {{- end }}
  selector:
    matchLabels: {{- include "stoker.selector" $component | nindent 6 }}
  template:
    metadata:
      labels: {{- include "stoker.selector" $component | nindent 8 }}
      {{- include "stoker.annotations" $values.podAnnotations | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      # Open requests get 60 s.
      terminationGracePeriodSeconds: 75
      {{- include "stoker.pod" (list $ $values) | nindent 6 }}
      {{- include "stoker.nonRootPod" $component | nindent 6 }}
      containers:
        - name: gateway
          command: [bash, -c, {{ .Files.Get "files/gateway.sh" | quote }}]
          {{- include "stoker.container" (list $ $values list) | nindent 10 }}
            - {name: STOKER_GATEWAY, value: "0.0.0.0:8003"}
            - {name: STOKER_SERVER, value: {{ include "stoker.controllers" (list $ "https://%s:8000") | quote }}}
          ports: [{name: https, containerPort: 8003}]
          # The Service needs a moment to stop sending requests here.
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
          startupProbe: {tcpSocket: {port: https}, periodSeconds: 2, failureThreshold: 300}
          readinessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 3
            timeoutSeconds: 5
          livenessProbe: {tcpSocket: {port: https}, timeoutSeconds: 10, failureThreshold: 6}
          volumeMounts:
            - {name: data, mountPath: /var/lib/stoker}
            - {name: tmp, mountPath: /tmp}
            - {name: access, mountPath: /access, readOnly: true}
            - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
        - {name: data, emptyDir: {}}
        - {name: tmp, emptyDir: {medium: Memory}}
        - {name: access, secret: {secretName: {{ .Release.Name }}-gateway}}
        - {name: tls, secret: {secretName: {{ quote $tls }}}}
---
apiVersion: v1
kind: Service
metadata: {{- $metadata }}
  {{- include "stoker.annotations" $values.serviceAnnotations | nindent 2 }}
spec:
  type: {{ $values.serviceType }}
  selector: {{- include "stoker.selector" $component | nindent 4 }}
  ports: [{name: https, port: 8003}]
---
{{ include "stoker.leaderSecret" (list $ "gateway" "gateway") }}
---
{{ include "stoker.disruptionBudget" $component }}
{{- if $values.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{- $metadata }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}-gateway}
  minReplicas: {{ $values.autoscaling.minReplicas }}
  maxReplicas: {{ $values.autoscaling.maxReplicas }}
  metrics: {{ toJson $values.autoscaling.metrics }}
  {{- with $values.autoscaling.behavior }}
  behavior: {{ toJson . }}
  {{- end }}
{{- end }}
{{- if not $values.tlsSecret }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "stoker.metadata" (list $ "gateway" "gateway-tls") | nindent 2 }}
type: kubernetes.io/tls
{{- with lookup "v1" "Secret" .Release.Namespace $tls }}
data: {{ toJson .data }}
{{- else }}
{{- $service := printf "%s-gateway.%s.svc" .Release.Name .Release.Namespace }}
{{- $authority := genCA "Stoker gateways" 3650 }}
{{- $names := list $service (print $service "." .Values.clusterDomain) "localhost" }}
{{- $own := genSignedCert "Stoker gateway" nil $names 3650 $authority }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $own.Cert }}
  tls.key: {{ b64enc $own.Key }}
{{- end }}
{{- end }}
{{- end }}
