{{- if eq (include "stoker.scheduler" . | fromJson).binding "extender" }}
{{- $name := printf "%s-scheduler" .Release.Name }}
{{- $global := printf "%s:%s" .Release.Namespace $name }}
{{- $metadata := include "stoker.metadata" (list $ "scheduler" "scheduler") | nindent 2 }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" $name "namespace" .Release.Namespace) | toJson }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata }}
---
# Unlike system:kube-scheduler, it may neither bind nor delete pods, nor take the default scheduler's lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{ quote $global }}}
rules:
  - apiGroups: [""]
    resources: [pods, nodes, namespaces, services, replicationcontrollers, persistentvolumeclaims, persistentvolumes]
    verbs: [get, list, watch]
  - {apiGroups: [apps], resources: [replicasets, statefulsets], verbs: [list, watch]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list, watch]}
  # Releases of Kubernetes add kinds to these groups, and kube-scheduler waits for each kind that it watches.
  - {apiGroups: [storage.k8s.io, resource.k8s.io, scheduling.k8s.io], resources: ["*"], verbs: [get, list, watch]}
  - {apiGroups: ["", events.k8s.io], resources: [events], verbs: [create, patch, update]}
  - {apiGroups: [""], resources: [pods/status, pods/finalizers, persistentvolumeclaims, persistentvolumes], verbs: [patch, update]}
  - {apiGroups: [resource.k8s.io], resources: [resourceclaims], verbs: [create, delete, patch, update]}
  - {apiGroups: [resource.k8s.io], resources: [resourceclaims/status, resourceclaims/binding], verbs: [patch, update]}
  - {apiGroups: [scheduling.k8s.io], resources: [podgroups/status], verbs: [patch, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: {{ quote $global }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $global }}}
subjects: {{ $subjects }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ $name }}], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: {{ $subjects }}
{{- end }}
