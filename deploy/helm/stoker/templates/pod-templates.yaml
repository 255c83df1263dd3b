{{- range $queue, $template := .Values.jobs.podTemplates }}
---
apiVersion: v1
kind: PodTemplate
{{- /* A queue's name may hold characters that an object's may not. */}}
metadata: {{- include "stoker.metadata" (list $ "controller" (print "queue-" (sha256sum $queue | trunc 10))) | nindent 2 }}
  annotations: {stoker.io/queue: {{ quote $queue }}}
{{- /* The apiserver asks for a container with an image, which each job replaces. It would set the pull policy Always. */}}
{{- $template = mergeOverwrite (dict "spec" (dict "containers" (list dict))) (deepCopy $template) }}
{{- $_ := merge (first $template.spec.containers) (dict "name" "worker" "image" "from-the-job" "imagePullPolicy" "IfNotPresent") }}
template: {{ toJson $template }}
{{- end }}
