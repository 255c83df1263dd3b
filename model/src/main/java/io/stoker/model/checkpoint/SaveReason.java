package io.stoker.model.checkpoint;

/// Why a job saves a checkpoint.
public enum SaveReason {
    /// By its own choice.
    PERIODIC("by itself"),
    /// Somebody asked for it.
    REQUEST("on request"),
    /// Its time limit is near.
    TIME_LIMIT("before its time limit"),
    /// A node of it takes no new work any more, and may soon be gone.
    DRAIN("before a node goes"),
    /// Maintenance begins soon on a node of it.
    MAINTENANCE("before maintenance"),
    /// It has to stop.
    STOP("before its stop"),
    /// A node of it is likely to fail, or the idle rule may soon stop it.
    PRECAUTION("as a precaution");

    private final String words;

    SaveReason(String words) {
        this.words = words;
    }

    /// {@return whether the job is asked, and is meant to keep running}
    public boolean interrupts() {
        return this != PERIODIC && this != STOP;
    }

    /// {@return when it saves, for people: such as `before its stop`}
    public String words() {
        return words;
    }
}
