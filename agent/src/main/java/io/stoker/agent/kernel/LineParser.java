package io.stoker.agent.kernel;

import io.stoker.agent.gpu.Xids;
import io.stoker.agent.gpu.Xids.Action;
import io.stoker.agent.kernel.KernelEvent.Kind;
import io.stoker.model.health.Finding;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the driver's lines from `/dev/kmsg`, `dmesg`, `journalctl -k` or syslog.
///
/// Jobs choose their names, and the kernel quotes them. So a message counts only at the start of a
/// line, and verdicts are taken from its end.
final class LineParser {
    private static final int MAX_UUIDS = 256;
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final String PCI = "(\\p{XDigit}{4,8}:\\p{XDigit}{2}:\\p{XDigit}{2})";
    static final String DATE =
            "(?:\\w{3} +\\d{1,2} |\\d{4}-\\d\\d-\\d\\d[T ])\\d\\d:\\d\\d:\\d\\d\\S*";
    private static final Pattern PREFIX =
            Pattern.compile(
                    "(?:[0-7],\\d+,(?<micros>\\d{1,18}),[^;]*;|<[0-7]>|kern *:\\w+ *: )?"
                            + "(?:(?<date>"
                            + DATE
                            + ") )?(?:\\[ *(?<bracket>[\\w .:+-]{1,40})\\] ?)?"
                            + "(?:(?:[\\w.-]+ )?kernel: )?(?:\\[ *[\\w .]{1,20}\\] ?){0,2} *"
                            + "(?=NVRM: |nvidia-nvswitch\\d+: )");
    private static final Pattern CLOCK =
            Pattern.compile("(?:(\\w{3}) +|-(\\d\\d)-)(\\d{1,2})[T ](\\d\\d):(\\d\\d):(\\d\\d)");
    private static final Pattern XID =
            Pattern.compile(
                    "(?:NVRM: |nvidia-nvswitch\\d+: (S))Xid \\((?:PCI:)?"
                            + PCI
                            + "[^)]*\\): (\\d{1,6})\\b,? *(.*)",
                    Pattern.DOTALL);
    private static final Pattern OFF_BUS =
            Pattern.compile(
                    "NVRM: GPU (?:at )?" + PCI + "\\.\\d:? (?:GPU )?has fallen off the bus");
    private static final Pattern NAMED = Pattern.compile("NVRM: The NVIDIA GPU " + PCI);
    private static final Pattern UUID =
            Pattern.compile("NVRM: GPU at (?:PCI:)?" + PCI + ": (GPU-[\\p{XDigit}-]{1,40})");
    private static final Pattern SEVERITY = Pattern.compile(".*\\b(Fatal|Nonfatal) +XC\\d");
    private static final Pattern VERDICT =
            Pattern.compile(" to 0x\\p{XDigit}+ \\(([\\w ]{1,40})\\)$");
    private static final Pattern CAUSE = Pattern.compile("caused by previous Xid (\\d{1,6})$");

    private final Map<String, String> uuids = new LinkedHashMap<>();

    /// One message spans three lines: the first names the GPU, the last says that it is gone.
    private String named = "";

    private int namedLinesLeft;

    /// {@return the UUID that the log last gave for an address; empty when it gave none}
    String uuid(String pci) {
        return uuids.getOrDefault(pci, "");
    }

    static boolean knowsPrefix(String line) {
        return PREFIX.matcher(line).lookingAt();
    }

    Optional<KernelEvent> parse(String line) {
        if (!line.contains("NVRM: ") && !line.contains("SXid")) {
            return Optional.empty();
        }
        Matcher prefix = PREFIX.matcher(line);
        if (!prefix.lookingAt()) {
            return Optional.empty();
        }
        String message = line.substring(prefix.end()).strip();
        String time = time(prefix);
        Matcher xid = XID.matcher(message);
        if (xid.matches()) {
            int code = Integer.parseInt(xid.group(3));
            String pci = address(xid.group(2));
            return Optional.of(
                    xid.group(1) == null
                            ? xid(code, pci, xid.group(4), time)
                            : sxid(code, pci, xid.group(4), time));
        }
        Matcher uuid = UUID.matcher(message);
        if (uuid.lookingAt() && uuids.size() < MAX_UUIDS) {
            uuids.put(address(uuid.group(1)), uuid.group(2));
        }
        return offBus(message)
                .map(pci ->
                        new KernelEvent(
                                Kind.OFF_BUS,
                                Xids.OFF_THE_BUS,
                                pci,
                                Action.REBOOT_NODE,
                                0,
                                Xids.describe(Xids.OFF_THE_BUS),
                                time,
                                seconds(time)));
    }

    private Optional<String> offBus(String message) {
        Matcher direct = OFF_BUS.matcher(message);
        if (direct.lookingAt()) {
            return Optional.of(address(direct.group(1)));
        }
        Matcher first = NAMED.matcher(message);
        if (first.lookingAt()) {
            named = address(first.group(1));
            namedLinesLeft = 3;
        }
        boolean gone = namedLinesLeft > 0 && message.contains("NVRM: fallen off the bus");
        namedLinesLeft = Math.max(0, namedLinesLeft - 1);
        return gone ? Optional.of(named) : Optional.empty();
    }

    private static KernelEvent xid(int code, String pci, String text, String time) {
        Action action = Xids.action(code);
        String summary = Xids.describe(code);
        Matcher severity = SEVERITY.matcher(text);
        Matcher verdict = VERDICT.matcher(text);
        if (Xids.nvlink5(code) && severity.lookingAt() && severity.group(1).equals("Fatal")) {
            action = Action.RESET_GPU;
        } else if (code == Xids.RECOVERY_ACTION && verdict.find()) {
            summary += " to " + verdict.group(1);
            action =
                    switch (verdict.group(1)) {
                        case "Node Reboot Required" -> Action.REBOOT_NODE;
                        case "GPU Reset Required", "Drain and Reset", "Drain P2P" ->
                                Action.RESET_GPU;
                        default -> Action.NONE;
                    };
        }
        Matcher cause = CAUSE.matcher(text);
        return new KernelEvent(
                Kind.XID,
                code,
                pci,
                action,
                cause.find() ? Integer.parseInt(cause.group(1)) : 0,
                summary,
                time,
                seconds(time));
    }

    /// The GPUs and switches of a board can only be reset together.
    private static KernelEvent sxid(int code, String pci, String text, String time) {
        boolean detail = text.startsWith("Severity ") || text.startsWith("Data {");
        return new KernelEvent(
                detail ? Kind.SXID_DETAIL : Kind.SXID,
                code,
                pci,
                text.startsWith("Fatal") ? Action.REBOOT_NODE : Action.NONE,
                0,
                Finding.line("SXid " + code + ": " + text, 120),
                time,
                seconds(time));
    }

    private static String address(String written) {
        String pci = written.toLowerCase(Locale.ROOT);
        return pci.length() == 14 && pci.startsWith("0000") ? pci.substring(4) : pci;
    }

    private static String time(Matcher prefix) {
        if (prefix.group("micros") != null) {
            return String.format(Locale.ROOT, "%.6f", Long.parseLong(prefix.group("micros")) / 1e6);
        }
        return Optional.ofNullable(prefix.group("date"))
                .or(() -> Optional.ofNullable(prefix.group("bracket")))
                .orElse("");
    }

    /// Months count 31 days: at worst an incident at a month's end is split in two.
    private static double seconds(String time) {
        if (time.matches("\\d+\\.\\d+")) {
            return Double.parseDouble(time);
        }
        Matcher clock = CLOCK.matcher(time);
        if (!clock.find()) {
            return Double.NaN;
        }
        int month =
                clock.group(1) == null
                        ? Integer.parseInt(clock.group(2))
                        : MONTHS.indexOf(clock.group(1)) / 3;
        int hours =
                (month * 31 + Integer.parseInt(clock.group(3))) * 24
                        + Integer.parseInt(clock.group(4));
        return (hours * 60.0 + Integer.parseInt(clock.group(5))) * 60
                + Integer.parseInt(clock.group(6));
    }
}
