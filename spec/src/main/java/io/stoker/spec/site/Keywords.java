package io.stoker.spec.site;

import io.stoker.spec.site.Finding.Kind;
import java.util.List;
import java.util.stream.Stream;

/// The keys whose values are words from a list. Any other word has no effect on the import, so it
/// is reported.
final class Keywords {
    private record Choice(Kind kind, String keys, String words) {}

    private static final List<Choice> CHOICES =
            List.of(
                    new Choice(
                            Kind.ORDER,
                            "PreemptMode",
                            "off|on|cancel|gang|requeue|suspend|priority|within|cluster"),
                    new Choice(Kind.ORDER, "SchedulerType", "backfill|builtin"),
                    new Choice(Kind.ORDER, "PriorityType", "basic|multifactor"),
                    new Choice(Kind.LIMIT, "SelectType", "cons_tres|cons_res|linear"),
                    new Choice(
                            Kind.ACCESS,
                            "AccountingStorageEnforce",
                            "all|associations|limits|nojobs|nosteps|qos|safe|wckeys|none|0|1|2"),
                    new Choice(
                            Kind.ACCESS,
                            "Default|RootOnly|ReqResv",
                            "yes|no|true|false|up|down|1|0"));

    private Keywords() {}

    static Stream<Finding> unknown(String origin, String key, String value) {
        return CHOICES.stream()
                .filter(choice -> key.matches("(?i)" + choice.keys()))
                .flatMap(choice ->
                        Stream.of(value.split(","))
                                .map(String::strip)
                                .filter(word ->
                                        !word.isEmpty()
                                                && !word.matches(
                                                        "(?i)(\\w+/)?(" + choice.words() + ")"))
                                .map(word ->
                                        new Finding(
                                                choice.kind(),
                                                origin,
                                                key,
                                                value,
                                                "left out: expected one of %s, found '%.60s'"
                                                        .formatted(
                                                                choice.words().replace("|", ", "),
                                                                word))));
    }
}
