package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.LogRules;
import io.stoker.spec.document.BoundedPattern;
import io.stoker.spec.document.Fields;

/// Reads `progressPattern` and `keepLogs`.
final class LogFields {

    private LogFields() {}

    static JobSpec read(Fields fields, JobSpec job) {
        String pattern = fields.text("progressPattern").orElse("");
        long keepMillis = fields.durationMillis("keepLogs").orElse(0);
        LogRules rules =
                fields.made(
                        "progressPattern",
                        LogRules.DEFAULT,
                        () -> new LogRules(pattern, keepMillis));
        try {
            BoundedPattern.of(rules.progressPattern());
        } catch (IllegalArgumentException notForNodes) {
            fields.wrong("progressPattern", String.valueOf(notForNodes.getMessage()));
        }
        return rules.equals(LogRules.DEFAULT) ? job : job.withLogs(rules);
    }
}
