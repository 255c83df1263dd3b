# The rights of the user `stoker` in the tests: those that the manual lists, and no more.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: stoker}
rules:
  - {apiGroups: [""], resources: [pods, nodes, persistentvolumeclaims, persistentvolumes], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [namespaces], verbs: [list, watch]}
  - {apiGroups: [batch], resources: [jobs], verbs: [list, watch, patch]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list, watch]}
  - {apiGroups: [storage.k8s.io], resources: [csinodes], verbs: [list, watch]}
  - {apiGroups: [resource.k8s.io], resources: [deviceclasses, resourceclaims, resourceslices], verbs: [list, watch]}
  - {apiGroups: [scheduling.k8s.io], resources: [podgroups, priorityclasses], verbs: [list, watch]}
  - {apiGroups: [scheduling.x-k8s.io, scheduling.volcano.sh], resources: [podgroups], verbs: [list, watch]}
  - {apiGroups: [scheduling.volcano.sh], resources: [podgroups, podgroups/status], verbs: [patch]}
  - {apiGroups: [""], resources: [pods/binding, events], verbs: [create]}
  - {apiGroups: [""], resources: [pods/status], verbs: [patch]}
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: stoker}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: stoker}
subjects: [{kind: User, name: stoker}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: stoker-jobs, namespace: default}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, patch]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: stoker-jobs, namespace: default}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: stoker-jobs}
subjects: [{kind: User, name: stoker}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: stoker-templates, namespace: default}
rules:
  - {apiGroups: [""], resources: [podtemplates], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: stoker-templates, namespace: default}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: stoker-templates}
subjects: [{kind: User, name: stoker}]
