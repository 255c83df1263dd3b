package io.stoker.cli.config;

import io.stoker.cli.output.Spans;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.state.Policies;
import io.stoker.spec.document.DatabaseUrls;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Suggestions;
import java.net.Inet6Address;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// Says whether a text is a value of a setting.
final class SettingCheck {
    /// Files are kept for longer than any interval or timeout.
    private static final List<Setting> KEEP_TIMES =
            List.of(
                    Setting.NODE_OUTPUT_KEEP,
                    Setting.NODE_OUTPUT_KEEP_MAX,
                    Setting.NODE_LOG_KEEP,
                    Setting.NODE_IMAGE_KEEP);

    private static final int MAX_HOSTS = 32;
    private static final int MAX_HOST_LENGTH = 253;
    private static final int MAX_PORT = 65_535;
    private static final Pattern HOST_NAME =
            Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*(\\.[A-Za-z0-9][A-Za-z0-9-]*)*");

    private SettingCheck() {}

    /// {@return the value in the one spelling that its readers know: `true` for `Yes`}
    ///
    /// @throws IllegalArgumentException that says what was expected
    static String checked(Setting setting, String text) {
        String value =
                switch (setting.kind()) {
                    case TRUTH -> Quantities.truth(text).map(String::valueOf).orElse(text);
                    case TLS -> Quantities.truth(text).map(on -> on ? "on" : "off").orElse(text);
                    case LEVEL, LOG_FORMAT -> text.toLowerCase(Locale.ROOT);
                    case GPUS, COUNT, BACKFILL_DEPTH ->
                            Quantities.whole(text, 0, Integer.MAX_VALUE).stream()
                                    .mapToObj(Long::toString)
                                    .findFirst()
                                    .orElse(text);
                    default -> text;
                };
        check(setting, value);
        return value;
    }

    private static void check(Setting setting, String value) {
        switch (setting.kind()) {
            case ADDRESS -> Address.parse(value);
            case ADDRESS_OR_OFF -> {
                if (!value.equals("off") && !(setting == Setting.GATEWAY && value.equals("on"))) {
                    Address.parse(value);
                }
            }
            case ADDRESSES -> Address.parseAll(value);
            case TRUTH -> oneOf(value, List.of("true", "false"));
            case SPAN -> {
                if (KEEP_TIMES.contains(setting)) {
                    Spans.millis(value);
                } else if (setting == Setting.POLICY_LOST_AFTER) {
                    LostAfter.check(Spans.millis(value));
                } else {
                    span(value, setting == Setting.NODE_TEST_TIMEOUT ? 24 : 1);
                }
            }
            case GPUS -> gpus(value);
            case COUNT -> count(value);
            // `seed` is the name that release 0.1.0 had for `relaxed`.
            case PROFILE ->
                    oneOf(value.equals("seed") ? "relaxed" : value, List.of("standard", "relaxed"));
            case ORDER -> oneOf(value, Policies.orderNames());
            case PLACE -> oneOf(value, Policies.placementNames());
            case LEVEL -> oneOf(value, List.of("trace", "debug", "info", "warn", "error"));
            case LOG_FORMAT -> oneOf(value, List.of("text", "json"));
            case KUBE_BINDING -> oneOf(value, List.of("auto", "direct", "extender"));
            case KUBE_NAMESPACE -> namespace(value);
            case KUBE_NAMES -> schedulerNames(value);
            case COUNTS -> NamedResources.parse(value);
            case LABELS -> {
                String label = NodeSelector.WORD + "(=" + NodeSelector.WORD + ")?";
                if (!value.matches("|%1$s(, *%1$s){0,63}".formatted(label))) {
                    throw new IllegalArgumentException(
                            "expected at most 64 labels such as zone=a,nvme, found " + value);
                }
            }
            case DATABASE -> {
                if (!value.matches("(?s)|off|jdbc:(postgresql|sqlite):.+")) {
                    throw new IllegalArgumentException(
                            "expected off, jdbc:postgresql://HOST/DATABASE or jdbc:sqlite:FILE, found "
                                    + DatabaseUrls.withoutPassword(value));
                }
            }
            case RETENTION -> {
                if (Quantities.durationMillis(value).orElse(0) < 86_400_000) {
                    throw new IllegalArgumentException(
                            "expected a time of at least one day, such as 400d, found " + value);
                }
            }
            case STORE -> store(value);
            case TEXT -> text(value);
            case RATE -> quantity(Quantities.networkMbps(value), "a rate such as 100Gbit", value);
            case SIZE -> quantity(Quantities.memoryMib(value), "a size such as 2TiB", value);
            case TLS -> oneOf(value, List.of("auto", "on", "off"));
            case SHARING -> oneOf(value, List.of("none", "memory"));
            case HOST -> host(value);
            case HOSTS -> hosts(value);
            case URL -> url(value);
            case BACKFILL -> oneOf(value, Policies.backfillNames());
            case BACKFILL_DEPTH -> backfillDepth(value);
            case GPU_NAMES -> gpuNames(value);
            case PREEMPTION -> oneOf(value, Policies.preemptionNames());
        }
    }

    private static void host(String value) {
        boolean name = value.length() <= MAX_HOST_LENGTH && HOST_NAME.matcher(value).matches();
        if (!(name || isIpv6(value)) || List.of("0.0.0.0", "::").contains(value)) {
            throw new IllegalArgumentException(
                    "expected a host name or an address without a port, such as head.example.org or 10.0.0.1, found "
                            + value);
        }
    }

    private static boolean isIpv6(String value) {
        try {
            Inet6Address.ofLiteral(value);
            return value.matches("[0-9A-Fa-f:.]+");
        } catch (IllegalArgumentException notAnAddress) {
            return false;
        }
    }

    private static void hosts(String value) {
        String[] hosts = value.split(",", -1);
        if (hosts.length > MAX_HOSTS) {
            throw new IllegalArgumentException(
                    "expected at most %d names, found %d".formatted(MAX_HOSTS, hosts.length));
        }
        Arrays.stream(hosts).map(String::strip).forEach(SettingCheck::host);
    }

    /// The dashboard's links begin at the root, so a proxy cannot serve it below a path.
    private static void url(String value) {
        try {
            URI url = new URI(value);
            if (value.matches("https?://[^/?#@]{1,260}/?")
                    && url.getHost() != null
                    && url.getPort() <= MAX_PORT) {
                return;
            }
        } catch (URISyntaxException notAUrl) {
            // answered below
        }
        throw new IllegalArgumentException(
                "expected a URL without a path, such as https://stoker.example.org, found "
                        + value);
    }

    private static void text(String value) {
        if (value.isBlank() || value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "expected a text, found an empty one or a control character");
        }
    }

    private static void store(String value) {
        if (!value.matches(
                "|/\\P{Cntrl}+|s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/\\w[\\w.-]*){0,16}/?")) {
            throw new IllegalArgumentException(
                    "expected an absolute directory or s3://BUCKET/PREFIX, found "
                            + value.replaceAll("//.*@", "//"));
        }
    }

    private static void namespace(String value) {
        if (!value.matches("[a-z0-9-]{0,63}")) {
            throw new IllegalArgumentException(
                    "expected at most 63 lower-case letters, digits and dashes, found " + value);
        }
    }

    private static void schedulerNames(String value) {
        if (!value.matches("[a-z0-9.-]{1,63}( *, *[a-z0-9.-]{1,63}){0,15}")) {
            throw new IllegalArgumentException(
                    "expected 1 to 16 names in lower case, such as stoker,volcano, found " + value);
        }
    }

    private static void oneOf(String value, List<String> choices) {
        if (!choices.contains(value)) {
            throw new IllegalArgumentException(
                    "expected %s, found %s%s"
                            .formatted(
                                    String.join("|", choices),
                                    value,
                                    Suggestions.hint(value, choices)));
        }
    }

    private static void span(String value, int maxHours) {
        long millis = Spans.millis(value);
        if (millis < 50 || millis > maxHours * 3_600_000L) {
            throw new IllegalArgumentException(
                    "expected a time from 50ms to %dh, found %s".formatted(maxHours, value));
        }
    }

    private static void quantity(OptionalLong amount, String expected, String value) {
        if (amount.isEmpty()) {
            throw new IllegalArgumentException("expected %s, found %s".formatted(expected, value));
        }
    }

    private static void backfillDepth(String value) {
        if (!value.matches("\\d{1,9}") || Integer.parseInt(value) > PolicySpec.MAX_BACKFILL_DEPTH) {
            throw new IllegalArgumentException(
                    "expected 1 to %d, or 0 for the default, found %s"
                            .formatted(PolicySpec.MAX_BACKFILL_DEPTH, value));
        }
    }

    private static void count(String value) {
        if (!value.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException("expected a number of 1 or more, found " + value);
        }
    }

    private static void gpus(String value) {
        try {
            int gpus = Integer.parseInt(value);
            if (gpus >= 0 && gpus <= 64) {
                return;
            }
        } catch (NumberFormatException notANumber) {
            // answered below
        }
        throw new IllegalArgumentException(
                "expected a number of GPUs from 0 to 64, found " + value);
    }

    private static void gpuNames(String value) {
        String range = "\\d{1,2}(-\\d{1,2})?";
        String name = "[A-Za-z0-9][\\w.-]{0,63}(=%1$s(\\+%1$s){0,15})?".formatted(range);
        if (!value.matches("|%1$s(, *%1$s){0,15}".formatted(name))) {
            throw new IllegalArgumentException(
                    "expected at most 16 names such as ampere or big=0-1,small=2-3, found "
                            + value);
        }
    }
}
