package io.stoker.server.api.policy;

import io.stoker.api.policy.AdmissionRules;
import io.stoker.model.NodeSelector;
import io.stoker.model.QueueAdmission;
import io.stoker.model.QueueSpec;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRules;
import io.stoker.model.User;
import io.stoker.server.access.IssuerConfig;
import io.stoker.server.access.UnixAccounts;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import io.stoker.spec.jobfile.JobFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// A queue's admission rules in requests and replies.
record AdmissionFields(Views views, Optional<IssuerConfig> issuer) {

    static AdmissionRules shown(QueueAdmission rules) {
        return new AdmissionRules(
                rules.members(),
                rules.maxPriority().isPresent() ? rules.maxPriority().getAsInt() : null,
                rules.defaultTimeMillis() / 1_000.0,
                rules.maxTimeMillis() / 1_000.0,
                rules.memoryMibPerGpu(),
                rules.cpuMilliPerGpu(),
                rules.maxWaitingPerUser(),
                rules.maxGraceMillis() / 1_000.0,
                rules.nodes().isEmpty() ? null : rules.nodes(),
                rules.priority().isPresent() ? rules.priority().getAsInt() : null);
    }

    /// Fields that the body leaves out stay as they are.
    QueueSpec changed(QueueSpec queue, Fields body) {
        return body.map("admission")
                .map(fields -> queue.toBuilder().admission(read(queue, fields)).build())
                .orElse(queue);
    }

    private QueueAdmission read(QueueSpec queue, Fields fields) {
        QueueAdmission known = queue.admission();
        List<String> members = fields.texts("members").orElse(known.members());
        OptionalInt priority = priority(fields, "maxPriority", known.maxPriority());
        OptionalInt usual = priority(fields, "priority", known.priority());
        String nodes = nodes(fields, known);
        long defaultTime =
                fields.thousandths("defaultTimeSeconds", 0, QueueAdmission.MAX_TIME_MILLIS)
                        .orElse(known.defaultTimeMillis());
        long maxTime =
                fields.thousandths("maxTimeSeconds", 0, QueueAdmission.MAX_TIME_MILLIS)
                        .orElse(known.maxTimeMillis());
        long memory =
                fields.whole("memoryMibPerGpu", 0, QueueAdmission.MAX_MEMORY_MIB_PER_GPU)
                        .orElse(known.memoryMibPerGpu());
        int cpu =
                (int)
                        fields.whole("cpuMilliPerGpu", 0, QueueAdmission.MAX_CPU_MILLI_PER_GPU)
                                .orElse(known.cpuMilliPerGpu());
        int waiting =
                (int)
                        fields.whole("maxWaitingPerUser", 0, QueueSpec.MAX_JOBS)
                                .orElse(known.maxWaitingPerUser());
        long maxGrace =
                fields.thousandths("maxGraceSeconds", 0, StopRules.LONGEST_MILLIS)
                        .orElse(known.maxGraceMillis());
        fields.finish();
        long bound =
                maxTime == 0 && fields.has("defaultTimeSeconds")
                        ? maxTimeAbove(queue.name())
                        : maxTime;
        if (bound > 0 && defaultTime > bound) {
            fields.wrong(
                    "defaultTimeSeconds",
                    "expected at most the maximum time of %s, found %s; lower the default or raise the maximum"
                            .formatted(
                                    TimeRules.limitText(bound), TimeRules.limitText(defaultTime)));
            return known;
        }
        QueueAdmission rules =
                fields.made(
                        "members",
                        known,
                        () ->
                                new QueueAdmission(
                                        members,
                                        priority,
                                        defaultTime,
                                        maxTime,
                                        memory,
                                        cpu,
                                        waiting,
                                        maxGrace,
                                        nodes,
                                        usual));
        rules.groups().stream()
                .filter(group -> !known.groups().contains(group))
                .forEach(group -> requireGroup(fields, group));
        return rules;
    }

    private long maxTimeAbove(String queue) {
        int slash = queue.lastIndexOf('/');
        return slash > 0 ? views.admission(queue.substring(0, slash)).maxTimeMillis() : 0;
    }

    private static OptionalInt priority(Fields fields, String name, OptionalInt known) {
        Optional<String> text = fields.text(name);
        if (text.isEmpty()) {
            return known;
        }
        return text.get().equals("none")
                ? OptionalInt.empty()
                : OptionalInt.of(JobFile.priority(fields, name));
    }

    private static String nodes(Fields fields, QueueAdmission known) {
        String text = fields.text("nodeSelector").orElse(known.nodes()).strip();
        if (text.length() > QueueAdmission.MAX_NODES_LENGTH) {
            fields.wrong(
                    "nodeSelector",
                    "expected at most %d characters, found %d; use ranges such as n[1-99], or a label"
                            .formatted(QueueAdmission.MAX_NODES_LENGTH, text.length()));
            return known.nodes();
        }
        return text.isEmpty()
                ? text
                : fields.made(
                        "nodeSelector",
                        known.nodes(),
                        () -> {
                            NodeSelector.parse(text);
                            return text;
                        });
    }

    /// An issuer has no list of groups, so its groups are known from grants and from sign-ins.
    private void requireGroup(Fields fields, String group) {
        boolean ofIssuer =
                !group.equals("*")
                                && issuer.stream()
                                        .flatMap(one -> one.grants().stream())
                                        .anyMatch(grant -> grant.group().equals(group))
                        || views.resources(User.KIND, User.class).stream()
                                .anyMatch(user -> user.issuerGroups().contains(group));
        try {
            if (!ofIssuer && !UnixAccounts.isGroup(group)) {
                fields.wrong(
                        "members",
                        "expected a known group, found @%s; check `getent group` on the controller%s"
                                .formatted(
                                        group,
                                        issuer.isEmpty()
                                                ? ""
                                                : ", or for an OIDC group let one of its members sign in first"));
            }
        } catch (IOException failed) {
            fields.wrong(
                    "members",
                    "the group @%s cannot be looked up: %s".formatted(group, failed.getMessage()));
        }
    }
}
