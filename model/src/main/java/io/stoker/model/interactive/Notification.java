package io.stoker.model.interactive;

import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Whom a job's events are sent to. It travels in the job's variables, which other users do not
/// see: a webhook's URL is often a secret.
///
/// @param webhook empty for the operator's command
/// @param to the address that the command gets; empty for the job's user
public record Notification(List<String> on, String webhook, String to) {

    /// `ended` is any of `completed`, `failed` and `cancelled`.
    public static final List<String> EVENTS =
            List.of("started", "requeued", "completed", "failed", "cancelled", "ended", "idle");

    private static final String ON = "STOKER_NOTIFY_ON";
    private static final String TO = "STOKER_NOTIFY_TO";

    /// In the environment, the URL or its [#masked] form. A private variable of the same name then
    /// has the URL.
    public static final String WEBHOOK = "STOKER_NOTIFY_WEBHOOK";

    /// The variables that hold a notification.
    public static final List<String> VARIABLES = List.of(ON, WEBHOOK, TO);

    private static final int MAX_URL_LENGTH = 2_048;
    private static final String ADDRESS = "[A-Za-z0-9_][A-Za-z0-9._+@-]{0,253}";

    /// What `to` may be. It cannot begin like an option.
    public static final String ADDRESSES = ADDRESS + "(," + ADDRESS + "){0,7}";

    /// @throws IllegalArgumentException that names the field
    public Notification {
        on = List.copyOf(on);
        if (on.isEmpty() || !EVENTS.containsAll(on)) {
            throw new IllegalArgumentException(
                    "notify.on: expected some of %s, found %s"
                            .formatted(String.join(", ", EVENTS), on));
        }
        if (!webhook.isEmpty()
                && (webhook.length() > MAX_URL_LENGTH
                        || !webhook.matches("https?://[A-Za-z0-9.\\[\\]:-]+([/?][!-~]*)?"))) {
            throw new IllegalArgumentException(
                    "notify.webhook: expected an http or https URL of at most %d characters, without a user or spaces"
                            .formatted(MAX_URL_LENGTH));
        }
        if (!to.isEmpty() && !to.matches(ADDRESSES)) {
            throw new IllegalArgumentException(
                    "notify.to: expected up to 8 addresses such as ada@example.org, separated by commas, found "
                            + to);
        }
    }

    /// Users can set these variables themselves, so what is malformed counts as none.
    public static Optional<Notification> of(Map<String, String> variables) {
        String on = variables.get(ON);
        try {
            return on == null
                    ? Optional.empty()
                    : Optional.of(
                            new Notification(
                                    List.of(on.split(",")),
                                    variables.getOrDefault(WEBHOOK, ""),
                                    variables.getOrDefault(TO, "")));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /// {@return where a job wants this event sent} An array is reported as a whole.
    public static Optional<Notification> of(JobSpec job, String event) {
        return job.task().isPresent()
                ? Optional.empty()
                : of(job.environment()).filter(asked -> asked.wants(event));
    }

    /// {@return the same with only the scheme, host and port of its webhook}
    public Notification masked() {
        return new Notification(
                on,
                webhook.replaceFirst("(://[^/?]+).*", "$1/" + PrivateVariables.PLACEHOLDER),
                to);
    }

    public boolean isMasked() {
        return !webhook.isEmpty() && equals(masked());
    }

    public void addTo(Map<String, String> variables) {
        variables.put(ON, String.join(",", on));
        variables.put(WEBHOOK, webhook);
        variables.put(TO, to);
    }

    /// {@return whether the operator's command delivers it, besides any webhook}
    public boolean needsCommand() {
        return webhook.isEmpty() || !to.isEmpty();
    }

    /// Whoever asks for any event is also warned of idle GPUs.
    public boolean wants(String event) {
        return event.equals("idle")
                || on.contains(event)
                || on.contains("ended")
                        && List.of("completed", "failed", "cancelled").contains(event);
    }
}
