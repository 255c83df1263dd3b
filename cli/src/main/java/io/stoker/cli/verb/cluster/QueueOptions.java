package io.stoker.cli.verb.cluster;

import static io.stoker.model.queue.QueueSettings.TABLE;

import io.stoker.api.policy.QueueChange;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Options;
import io.stoker.cli.verb.SettingOptions;
import io.stoker.model.StopRules;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingUnit;
import io.stoker.spec.document.Quantities;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// What a queue is allowed, as options.
final class QueueOptions {
    private static final Pattern BUDGET =
            Pattern.compile("(\\d{1,9}(?:\\.\\d{1,6})?)/(\\d{1,5}(?:\\.\\d{1,3})?[hd]|month)");

    private QueueOptions() {}

    static void declare(CommandSpec spec) {
        for (SettingRow row : TABLE.rows()) {
            if (row.unit() == SettingUnit.SELECTOR) {
                Options.text(
                        spec,
                        "LIST",
                        "The nodes of its jobs, such as gpu[01-16]; or all.",
                        "--nodes");
            }
            SettingOptions.declare(spec, row);
        }
        Options.flag(
                spec,
                "Let --quota, --max-gpus or --max-jobs fall below the present use.",
                "--below-use");
    }

    /// {@return what the options name; the rest is null}
    static QueueChange read(Arguments arguments) {
        var body = new SettingOptions();
        for (SettingRow row : TABLE.rows()) {
            if (row.unit() == SettingUnit.SELECTOR) {
                Optional.ofNullable(nodeSelector(arguments))
                        .ifPresent(text -> body.put(row.key(), text));
            } else if (!row.windowKey().isEmpty()) {
                arguments.text(row.option()).ifPresent(text -> budget(body, row, text));
            } else {
                body.read(arguments, row);
            }
        }
        arguments.text("--max-grace").ifPresent(QueueOptions::requireGrace);
        if (arguments.has("--below-use")) {
            body.put("belowUse", true);
        }
        return body.as(QueueChange.class);
    }

    private static void budget(SettingOptions body, SettingRow row, String text) {
        Matcher matcher = BUDGET.matcher(text.equals("none") ? "0/0h" : text);
        if (!matcher.matches()) {
            throw CliFailure.usage(
                    "%s: expected %s and a window such as 100/24h, 5000/7d or 200/month, or none; found %s"
                            .formatted(
                                    row.option(),
                                    row.unit() == SettingUnit.DOLLARS ? "dollars" : "GPU-hours",
                                    text));
        }
        body.parse(row, matcher.group(1));
        body.parse(TABLE.row(row.windowKey()), matcher.group(2));
    }

    /// 0 would unset the bound, which is the opposite of what it says.
    private static void requireGrace(String text) {
        if (Quantities.durationMillis(text).stream()
                .anyMatch(millis -> millis < 1_000 || millis > StopRules.LONGEST_MILLIS)) {
            throw CliFailure.usage("--max-grace: expected 1s to 24h, or none; found " + text);
        }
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
}
