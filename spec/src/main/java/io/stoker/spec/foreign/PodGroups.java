package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import io.stoker.spec.text.ShellText;
import java.util.ArrayList;
import java.util.List;

/// Groups of pods that start together: one kind of worker where the groups are alike, else roles.
final class PodGroups {
    /// The variable that counts the pods of an indexed `Job`.
    static final String INDEX = "JOB_COMPLETION_INDEX";

    private static final String ROLE_RANK = "STOKER_ROLE_RANK";

    private final List<Group> groups = new ArrayList<>();
    private final JobDraft job;

    private record Group(String name, long count, PodTemplate pod) {}

    PodGroups(JobDraft job) {
        this.job = job;
    }

    /// {@return the variable that counts the workers of one among so many groups}
    static String rank(int groups) {
        return groups > 1 ? ROLE_RANK : "STOKER_RANK";
    }

    /// Adds a group; ranks follow the order of the calls.
    void add(String name, long count, Keys template, PodCommand command) {
        PodTemplate pod = PodTemplate.read(template, command, job);
        if (count > 0) {
            groups.add(new Group(name, count, pod));
        }
    }

    /// Sets what the workers are.
    ///
    /// @param key of the groups, for the refusal when they have no pod
    void put(Keys spec, String key) {
        if (groups.isEmpty()) {
            throw spec.wrong(key, "at least one pod");
        }
        PodTemplate first = groups.getFirst().pod();
        boolean alike =
                groups.stream()
                                .map(group -> group.pod().put(new JobDraft()).build())
                                .distinct()
                                .count()
                        == 1;
        if (alike && !first.command().script(false).contains(ROLE_RANK)) {
            first.put(job.putCount("workers", groups.stream().mapToLong(Group::count).sum(), 1));
        } else {
            roles();
        }
    }

    /// Every worker runs the same text, and starts the program of its role.
    private void roles() {
        boolean sameVariables =
                groups.stream().map(group -> group.pod().command().variables()).distinct().count()
                        == 1;
        List<Json> roles = new ArrayList<>();
        StringBuilder run = new StringBuilder("case $STOKER_ROLE in\n");
        for (Group group : groups) {
            JobDraft role =
                    new JobDraft().put("name", group.name()).put("workers", Json.of(group.count()));
            group.pod().needs().build().fields().forEach(role::put);
            roles.add(role.build());
            run.append(ShellText.quoted(group.name())).append(")\n");
            group.pod()
                    .directory()
                    .ifPresent(
                            path -> run.append("cd -- " + ShellText.quoted(path) + " || exit\n"));
            run.append(group.pod().command().script(!sameVariables)).append(";;\n");
        }
        job.put("roles", new Json.Arr(roles));
        if (sameVariables) {
            job.putPairs("env", groups.getFirst().pod().command().variables());
        }
        if (groups.stream().allMatch(group -> group.pod().command().runs())) {
            job.put("run", run + "esac\n");
        }
    }
}
