{{/* Most helpers take (list $ COMPONENT) or (list $ VALUES_OF_A_COMPONENT). */}}

{{/* The leader finds the pods that need a join token by these labels. */}}
{{- define "stoker.selector" -}}
app.kubernetes.io/name: stoker
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes (list $ COMPONENT NAME_SUFFIX). */}}
{{- define "stoker.metadata" -}}
{{- $ := first . -}}
name: {{ $.Release.Name }}-{{ last . }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "stoker.selector" (initial .) | nindent 2 }}
  app.kubernetes.io/managed-by: {{ $.Release.Service }}
{{- end }}

{{- define "stoker.domain" -}}
{{ .Release.Name }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The address of every controller, with commas. Takes (list $ FORMAT). */}}
{{- define "stoker.controllers" -}}
{{- $root := first . }}
{{- $format := last . }}
{{- range until (int $root.Values.controllers.replicas) }}
{{- if . }},{{ end }}
{{- printf $format (printf "%s-controller-%d.%s" $root.Release.Name . (include "stoker.domain" $root)) }}
{{- end }}
{{- end }}

{{- define "stoker.pod" -}}
enableServiceLinks: false
imagePullSecrets:
  {{- range (first .).Values.image.pullSecrets }}
  - name: {{ . | quote }}
  {{- else }} []
  {{- end }}
nodeSelector: {{ toJson (last .).nodeSelector }}
tolerations: {{ toJson (last .).tolerations }}
{{- with (last .).priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* Takes a map, which may be absent. */}}
{{- define "stoker.annotations" -}}
annotations: {{ . | default dict | toJson }}
{{- end }}

{{- define "stoker.nonRootPod" -}}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise each start would open the keys on the volume to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "stoker.selector" . | nindent 14 }}
{{- end }}

{{/* Takes (list $ VALUES_OF_A_COMPONENT CAPABILITIES). It ends inside `env`, which the caller continues. */}}
{{- define "stoker.container" -}}
{{- $image := (first .).Values.image }}
{{- $values := index . 1 -}}
image: {{ printf "%s:%s" $image.repository $image.tag | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
resources: {{ toJson $values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL], add: {{ toJson (last .) }}}
env:
  - {name: STOKER_DATA_DIR, value: /var/lib/stoker}
  - {name: STOKER_HEAP, value: {{ $values.heap }}}
  - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
  {{- /* A new pod has a new address, and Java and gRPC would each keep the old one for 30 s. */}}
  {{- $java := "-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1 -Dnetworkaddress.cache.ttl=1" }}
  - {name: STOKER_JAVA_OPTS, value: {{ print $java " " (get $values.env "STOKER_JAVA_OPTS") | trim | quote }}}
  {{- range $name, $value := omit $values.env "STOKER_JAVA_OPTS" }}
  - {name: {{ quote $name }}, value: {{ quote $value }}}
  {{- end }}
{{- end }}

{{- define "stoker.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "stoker.metadata" (append . (last .)) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "stoker.selector" . | nindent 6 }}
{{- end }}

{{/* The leader writes its data, which an upgrade therefore leaves alone. */}}
{{- define "stoker.leaderSecret" -}}
apiVersion: v1
kind: Secret
metadata: {{- include "stoker.metadata" . | nindent 2 }}
{{- end }}

{{- define "stoker.gatewayTlsSecret" -}}
{{ .Values.gateways.tlsSecret | default (printf "%s-gateway-tls" .Release.Name) }}
{{- end }}

{{/* Repeats values.yaml: `helm upgrade --reuse-values` takes the defaults of the previous chart, which may lack these. */}}
{{- define "stoker.schedulerDefaults" -}}
names: [stoker]
replicas: 2
image: {repository: registry.k8s.io/kube-scheduler}
args: []
resources: {requests: {cpu: 100m, memory: 256Mi}}
nodeSelector: {}
tolerations: []
podAnnotations: {}
{{- end }}

{{/* The values below `scheduler` as JSON, with `binding` decided. */}}
{{- define "stoker.scheduler" -}}
{{- $values := mergeOverwrite (include "stoker.schedulerDefaults" . | fromYaml) (.Values.scheduler | default dict) }}
{{- if not $values.binding }}
{{- $extender := or .Release.IsInstall (lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-scheduler")) }}
{{- $_ := set $values "binding" (empty $extender | ternary "direct" "extender") }}
{{- end }}
{{- toJson $values }}
{{- end }}
