{{- $values := include "stoker.scheduler" . | fromJson }}
{{- if eq $values.binding "extender" }}
{{- $component := list $ "scheduler" }}
{{- $name := printf "%s-scheduler" .Release.Name }}
{{- $metadata := include "stoker.metadata" (list $ "scheduler" "scheduler") | nindent 2 }}
{{- $server := printf "https://%s-controller.%s.svc.%s:8000" .Release.Name .Release.Namespace .Values.clusterDomain }}
{{- $config := .Files.Get "files/scheduler.yaml" | replace "${KUBECONFIG}" "" | replace "${STOKER_SERVER}" $server | fromYaml }}
{{- $_ := set $config "leaderElection" (dict "resourceName" $name "resourceNamespace" .Release.Namespace) }}
{{- range $config.extenders }}
{{- $_ := set . "tlsConfig" (dict "caFile" "/access/ca.pem" "certFile" "/access/scheduler.pem" "keyFile" "/access/scheduler.pem") }}
{{- end }}
{{- $profiles := list }}
{{- range $values.names }}
{{- $profiles = append $profiles (merge (dict "schedulerName" .) (first $config.profiles)) }}
{{- end }}
{{- $text := set $config "profiles" $profiles | toYaml }}
{{- /* GKE and EKS report versions such as v1.34.3-gke.1200. */}}
{{- $tag := $values.image.tag | default (print "v" (regexFind "[0-9]+\\.[0-9]+\\.[0-9]+" (print .Capabilities.KubeVersion.Version ".0"))) }}
apiVersion: v1
kind: ConfigMap
metadata: {{- $metadata }}
data:
  scheduler.yaml: | {{- $text | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- $metadata }}
spec:
  replicas: {{ $values.replicas }}
  selector:
    matchLabels: {{- include "stoker.selector" $component | nindent 6 }}
  template:
    metadata:
      labels: {{- include "stoker.selector" $component | nindent 8 }}
      # kube-scheduler reads its configuration only at the start.
      annotations: {{ merge (dict "stoker.io/config-sha256" (sha256sum $text)) $values.podAnnotations | toJson }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "stoker.pod" (list $ $values) | nindent 6 }}
      {{- include "stoker.nonRootPod" $component | nindent 6 }}
      containers:
        - name: kube-scheduler
          image: {{ printf "%s:%s" $values.image.repository $tag | quote }}
          # Without the lookup it needs no rights in kube-system. Its port then serves the probes only.
          command: [kube-scheduler, --config=/config/scheduler.yaml, --authentication-skip-lookup]
          args: {{ toJson $values.args }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson $values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          ports: [{name: https, containerPort: 10259}]
          readinessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 3
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            timeoutSeconds: 10
            failureThreshold: 6
          volumeMounts:
            - {name: config, mountPath: /config, readOnly: true}
            - {name: access, mountPath: /access, readOnly: true}
      volumes:
        - {name: config, configMap: {name: {{ $name }}}}
        - name: access
          secret:
            secretName: {{ $name }}
            # The kubelet starts the container only once the leader has written these.
            items: [{key: ca.pem, path: ca.pem}, {key: scheduler.pem, path: scheduler.pem}]
---
{{ include "stoker.leaderSecret" (list $ "scheduler" "scheduler") }}
---
{{ include "stoker.disruptionBudget" $component }}
{{- end }}
