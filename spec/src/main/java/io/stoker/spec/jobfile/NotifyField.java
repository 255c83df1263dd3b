package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.interactive.Notification;
import io.stoker.spec.document.Fields;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads `notify`.
final class NotifyField {

    private NotifyField() {}

    static JobSpec read(Fields fields, JobSpec job) {
        Optional<Fields> notify = fields.map("notify");
        if (notify.isEmpty()) {
            return job;
        }
        List<String> on = notify.get().texts("on").orElse(List.of("ended"));
        String webhook = notify.get().text("webhook").orElse("");
        String to = notify.get().text("to").orElse("");
        notify.get().finish();
        return fields.made(
                "notify",
                job,
                () -> {
                    SortedMap<String, String> variables = new TreeMap<>(job.environment());
                    new Notification(on, webhook, to).addTo(variables);
                    return job.toBuilder().environment(variables).build();
                });
    }
}
