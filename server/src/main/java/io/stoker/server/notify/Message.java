package io.stoker.server.notify;

import io.stoker.model.Event;
import io.stoker.model.JobImage;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.server.http.Json;
import io.stoker.server.view.Views;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One event of a job, as a webhook gets it.
///
/// @param text one line, under the name that chat servers read
public record Message(
        String event,
        long job,
        String name,
        String user,
        String queue,
        String state,
        @Nullable Integer exitCode,
        String message,
        @Nullable String at,
        String text) {

    /// {@return the message for an event; empty for events that nobody is told of}
    static Optional<Message> of(Views.Recorded recorded, JobImage job) {
        String event =
                switch (recorded.event()) {
                    case Event.JobStarted _ -> "started";
                    case Event.JobRequeued _ -> "requeued";
                    case Event.JobFinished e ->
                            e.state() == JobState.COMPLETED
                                    ? "completed"
                                    : e.state() == JobState.CANCELLED ? "cancelled" : "failed";
                    default -> "";
                };
        if (event.isEmpty()) {
            return Optional.empty();
        }
        Event.JobFinished end = recorded.event() instanceof Event.JobFinished e ? e : null;
        String state =
                end != null ? end.state().name() : event.equals("started") ? "RUNNING" : "PENDING";
        String message = end == null ? "" : end.message();
        JobSpec spec = job.spec();
        // A subject line of a mail must stay one line, and chat servers read <...> as mentions.
        String text =
                "Job %d (%s) %s%s"
                        .formatted(
                                job.id(),
                                spec.name(),
                                event,
                                message.isEmpty() ? "" : ": " + message)
                        .replaceAll("[\\p{Cc}<>]", " ");
        return Optional.of(
                new Message(
                        event,
                        job.id(),
                        spec.name(),
                        spec.user(),
                        spec.queue(),
                        state,
                        end == null ? null : end.exitCode(),
                        message,
                        Json.time(recorded.at()),
                        text));
    }
}
