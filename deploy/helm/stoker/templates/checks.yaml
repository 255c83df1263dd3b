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
{{- fail (printf "controllers.replicas: expected %v, found %v, which would lose the majority; first run `stoker controllers delete` for %s-2 and %s-1, then `kubectl scale statefulset %s --replicas 1`" $running .Values.controllers.replicas $name $name $name) }}
{{- end }}
{{- range $variable, $value := dict "STOKER_KUBE_BINDING" "binding" "STOKER_KUBE_SCHEDULER_NAMES" "names" }}
{{- if hasKey $.Values.controllers.env $variable }}
{{- fail (printf "controllers.env: expected no %s, which kube-scheduler would not follow; set scheduler.%s" $variable $value) }}
{{- end }}
{{- end }}
{{- if has "default-scheduler" (include "stoker.scheduler" . | fromJson).names }}
{{- fail "scheduler.names: expected names that no other scheduler serves, found default-scheduler; remove it" }}
{{- end }}
{{- range $queue, $template := .Values.jobs.podTemplates }}
{{- if eq (dig "metadata" "namespace" "" $template) $.Release.Namespace }}
{{- fail (printf "jobs.podTemplates.%s.metadata.namespace: expected another namespace than the release's, found %s; a job could read the cluster's keys there" $queue $.Release.Namespace) }}
{{- end }}
{{- end }}
