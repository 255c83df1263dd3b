package io.stoker.model.reason;

/// Who cancelled a job.
public enum CancelSource {
    /// A user or the controller; also the value of a job that is not cancelled.
    OTHER,

    /// Stoker's Kubernetes scheduler, because the job's pods changed. Their owner may retry them.
    KUBERNETES,
    /// Its sweep's search, because it was a weak trial. That is no failure.
    SEARCH;

    /// The `by` of the Kubernetes scheduler's commands.
    public static final String KUBERNETES_ACTOR = "kubernetes";
}
