package io.stoker.model.interactive;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The standard streams of the first worker that a client attaches to, as the value of the label
/// [Interactive#INPUT] names them.
///
/// @param input whether the worker reads what the client sends
public record Streams(boolean input, Output output) {

    public static final Streams NONE = new Streams(false, Output.LOG);

    /// How long a worker's streams wait for a client that has gone.
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    public enum Output {
        /// The client reads only the log.
        LOG,
        /// Standard output and standard error have a pipe each.
        APART,
        /// Both share one pipe, which keeps their order.
        MERGED
    }

    public static Streams of(Map<String, String> labels) {
        String value = labels.get(Interactive.INPUT);
        List<String> words = value == null ? List.of("no-input") : List.of(value.split(","));
        return new Streams(
                !words.contains("no-input"),
                words.contains("apart")
                        ? Output.APART
                        : words.contains("merged") ? Output.MERGED : Output.LOG);
    }

    /// {@return the label's value}
    public String label() {
        return (input ? "client" : "no-input")
                + switch (output) {
                    case LOG -> "";
                    case APART -> ",apart";
                    case MERGED -> ",merged";
                };
    }
}
