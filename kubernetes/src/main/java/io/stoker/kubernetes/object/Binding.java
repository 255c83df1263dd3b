package io.stoker.kubernetes.object;

/// Who checks a pod's constraints before Stoker binds it.
public enum Binding {
    /// [#DIRECT] until a kube-scheduler first calls, then [#EXTENDER].
    AUTO,
    DIRECT,
    EXTENDER
}
