package io.stoker.model.feature;

/// The IMEX channel through which a job's GPUs share memory across the nodes of an NVLink domain.
public final class ImexChannel {
    /// The variable of a start order that holds the number, or [#TAKEN].
    public static final String VARIABLE = "STOKER_IMEX_CHANNEL";

    /// Another job in the domain has this attempt's number.
    public static final String TAKEN = "taken";

    /// The driver's default number of channels.
    public static final int COUNT = 2_048;

    private ImexChannel() {}

    /// {@return the channel of an attempt} Channel 0 is left to the site.
    public static int of(long epoch) {
        return 1 + Math.floorMod(epoch, COUNT - 1);
    }
}
