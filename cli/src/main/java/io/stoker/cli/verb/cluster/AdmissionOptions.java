package io.stoker.cli.verb.cluster;

import io.stoker.api.policy.AdmissionChange;
import io.stoker.api.policy.AdmissionRules;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Options;
import io.stoker.client.RecordJson;
import io.stoker.model.NodeSelector;
import io.stoker.model.PriorityClass;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRules;
import io.stoker.model.reason.Plural;
import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// A queue's admission rules, as options and as text.
final class AdmissionOptions {

    private AdmissionOptions() {}

    static void declare(CommandSpec spec) {
        Options.text(
                spec,
                "LIST",
                "Who may submit, such as ada,@vision (a Unix or OIDC group); or any.",
                "--members");
        Options.text(spec, "LIST", "The nodes of its jobs, such as gpu[01-16]; or all.", "--nodes");
        Options.text(
                spec,
                "SELECTOR",
                "The same by labels, such as zone=a,nvme; or all.",
                "--node-selector");
        Options.text(spec, "PRIORITY", "Priority of jobs that set none; or none.", "--priority");
        Options.text(spec, "PRIORITY", "Highest priority of its jobs; or none.", "--max-priority");
        Options.text(
                spec, "DURATION", "Time limit of jobs that set none; or none.", "--default-time");
        Options.text(spec, "DURATION", "Maximum time limit; or none.", "--max-time");
        Options.text(
                spec,
                "DURATION",
                "Longest grace period, 1s to 24h; or none, which means 5m in a queue with a maximum time or a hard budget.",
                "--max-grace");
        Options.text(
                spec, "SIZE", "Memory per GPU of jobs that set none; or none.", "--memory-per-gpu");
        Options.text(
                spec, "CORES", "Cores per GPU of jobs that set none; or none.", "--cpus-per-gpu");
        Options.text(
                spec, "N", "Maximum waiting jobs per user; or none.", "--max-waiting-per-user");
    }

    /// {@return null when no option is given}
    static @Nullable AdmissionChange read(Arguments arguments) {
        var change =
                new AdmissionChange(
                        arguments.text("--members").map(AdmissionOptions::members).orElse(null),
                        arguments.textOrNull("--max-priority"),
                        seconds(arguments, "--default-time"),
                        seconds(arguments, "--max-time"),
                        QueueOptions.amount(
                                arguments, "--memory-per-gpu", "64Gi", Quantities::memoryMib),
                        QueueOptions.amount(arguments, "--cpus-per-gpu", "8", Quantities::cpuMilli),
                        QueueOptions.jobs(arguments, "--max-waiting-per-user"),
                        maxGrace(arguments),
                        nodeSelector(arguments),
                        arguments.textOrNull("--priority"));
        return RecordJson.write(change).fields().isEmpty() ? null : change;
    }

    private static @Nullable String nodeSelector(Arguments arguments) {
        Optional<String> nodes = arguments.text("--nodes");
        Optional<String> selector = arguments.text("--node-selector");
        if (Stream.concat(nodes.stream(), selector.stream()).anyMatch(String::isBlank)) {
            throw CliFailure.usage(
                    "--nodes, --node-selector: expected nodes, or all; found an empty value");
        }
        Optional<String> hosts =
                nodes.filter(list -> !list.equals("all"))
                        .map(list ->
                                NodeSelector.split(list).stream()
                                        .map(part -> NodeSelector.HOSTNAME + "=" + part)
                                        .collect(Collectors.joining("|")));
        return nodes.isEmpty() && selector.isEmpty()
                ? null
                : Stream.concat(
                                hosts.stream(),
                                selector.filter(text -> !text.equals("all")).stream())
                        .collect(Collectors.joining(","));
    }

    private static List<String> members(String text) {
        List<String> members =
                Stream.of(text.split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList();
        // Either could mean nobody or everybody.
        if (members.isEmpty() || text.equals("none")) {
            throw CliFailure.usage(
                    "--members: expected names such as ada,@vision, or any to open the queue; found '%s'"
                            .formatted(text));
        }
        return text.equals("any") ? List.of() : members;
    }

    /// 0 would unset the bound, which is the opposite of what it says.
    private static @Nullable Double maxGrace(Arguments arguments) {
        Double seconds = seconds(arguments, "--max-grace");
        String text = arguments.text("--max-grace").orElse("none");
        if (seconds != null
                && !text.equals("none")
                && (seconds < 1 || seconds * 1_000 > StopRules.LONGEST_MILLIS)) {
            throw CliFailure.usage(
                    "--max-grace: expected 1s to 24h, or none; found %s".formatted(text));
        }
        return seconds;
    }

    private static @Nullable Double seconds(Arguments arguments, String option) {
        Long millis = QueueOptions.amount(arguments, option, "8h", Quantities::durationMillis);
        return millis == null ? null : millis / 1_000.0;
    }

    static List<String> lines(AdmissionRules rules) {
        return Stream.of(
                        line("members", String.join(", ", rules.members())),
                        line("nodes", Objects.requireNonNullElse(rules.nodeSelector(), "")),
                        line(
                                "maximum",
                                rules.maxPriority() == null
                                        ? ""
                                        : "priority " + PriorityClass.text(rules.maxPriority()),
                                time("time", rules.maxTimeSeconds()),
                                time("grace", rules.maxGraceSeconds()),
                                rules.maxWaitingPerUser() == 0
                                        ? ""
                                        : Plural.of(rules.maxWaitingPerUser(), "waiting job")
                                                + " per user"),
                        line(
                                "defaults",
                                rules.priority() == null
                                        ? ""
                                        : "priority " + PriorityClass.text(rules.priority()),
                                time("time", rules.defaultTimeSeconds()),
                                rules.memoryMibPerGpu() == 0
                                        ? ""
                                        : rules.memoryMibPerGpu() + " MiB per GPU",
                                rules.cpuMilliPerGpu() == 0
                                        ? ""
                                        : Plural.of(
                                                        BigDecimal.valueOf(
                                                                        rules.cpuMilliPerGpu(), 3)
                                                                .stripTrailingZeros()
                                                                .toPlainString(),
                                                        "core")
                                                + " per GPU"))
                .flatMap(Optional::stream)
                .toList();
    }

    private static String time(String name, double seconds) {
        return seconds == 0 ? "" : name + " " + TimeRules.limitText(Math.round(1_000 * seconds));
    }

    private static Optional<String> line(String title, String... parts) {
        return Stream.of(parts)
                .filter(part -> !part.isEmpty())
                .reduce((left, right) -> left + ", " + right)
                .map(text -> "  %-8s %s".formatted(title, text));
    }
}
