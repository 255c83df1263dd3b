{{- if .Values.serviceMonitor.enabled }}
{{- $secret := printf "%s-prometheus" .Release.Name }}
{{- $authorities := dict "controller" (dict "name" $secret "key" "ca.pem") }}
{{- if .Values.gateways.enabled }}
{{- $_ := set $authorities "gateway" (dict "name" (include "stoker.gatewayTlsSecret" .) "key" "ca.crt") }}
{{- end }}
{{ include "stoker.leaderSecret" (list $ "controller" "prometheus") }}
{{- range $component, $authority := $authorities }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "stoker.metadata" (list $ $component $component) | nindent 2 }}
    {{- range $name, $value := $.Values.serviceMonitor.labels }}
    {{ quote $name }}: {{ quote $value }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "stoker.selector" (list $ $component) | nindent 6 }}
  endpoints:
    - port: https
      scheme: https
      interval: {{ $.Values.serviceMonitor.interval }}
      authorization: {credentials: {name: {{ $secret }}, key: token}}
      tlsConfig:
        ca: {secret: {{ toJson $authority }}}
        serverName: {{ $.Release.Name }}-{{ $component }}.{{ $.Release.Namespace }}.svc
      # The alerts and dashboards expect these job names.
      relabelings: [{action: replace, targetLabel: job, replacement: stoker-{{ $component }}}]
{{- end }}
{{- end }}
