{{- /* What values.schema.json cannot say. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
{{- fail (printf "release name: expected a letter and at most 39 more letters, digits and dashes, found %s" .Release.Name) }}
{{- end }}
{{- if eq .Values.jobs.namespace .Release.Namespace }}
{{- fail (printf "jobs.namespace: expected another namespace than the release's, found %s; a job could read the cluster's keys there" .Release.Namespace) }}
{{- end }}
{{- with .Values.gateways.autoscaling }}
{{- if gt (int .minReplicas) (int .maxReplicas) }}
{{- fail (printf "gateways.autoscaling.minReplicas: expected at most maxReplicas (%v), found %v" .maxReplicas .minReplicas) }}
{{- end }}
{{- end }}
{{- $name := printf "%s-controller" .Release.Name }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 }}
{{- if gt (int $running) (int .Values.controllers.replicas) }}
{{- fail (printf "controllers.replicas: expected %v, found %v, which would lose the majority; first run `stoker controllers remove` for %s-2 and %s-1, then `kubectl scale statefulset %s --replicas 1`" $running .Values.controllers.replicas $name $name $name) }}
{{- end }}
