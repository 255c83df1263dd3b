package io.stoker.cli.verb.usage;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.history.UsageReport;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.LocalZone;
import io.stoker.cli.verb.AllClusters;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.spec.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker usage`: who used what, and what it cost.
public final class UsageVerb extends NamedVerb {

    public UsageVerb() {
        super(
                "usage",
                Group.ACCOUNTING,
                "Show GPU time, energy, carbon and cost by user, queue, GPU type, day or month.",
                List.of(
                        "stoker usage --since 30d",
                        "stoker usage --by queue --since 2026-11 --until 2026-12",
                        "stoker usage --by month,user -o csv",
                        "stoker usage --by label:project --since 2026-11",
                        "stoker usage --tokens --by key,user,model",
                        "stoker usage --since 30d --cluster all"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.text(
                spec,
                "GROUPS",
                "user (default), queue or account, gpu-type, hour, day, month or label:KEY; several with commas between.",
                "--by");
        Options.flag(
                spec,
                "Show the tokens of calls of models, by key, user, model, service, queue, day or month in UTC.",
                "--tokens");
        Options.text(spec, "TIME", "From this time, such as 2026-11, 2026-11-01 or 7d.", "--since");
        Options.text(spec, "TIME", "Up to this time; default now.", "--until");
        Options.text(
                spec, "ZONE", "Time zone of days and months; default this machine's.", "--zone");
        Options.text(spec, "USER", "Only this user.", "-u", "--user");
        Options.flag(spec, "Only your own use.", "--mine");
        Options.text(spec, "QUEUE", "Only this queue and those below it.", "-q", "--queue");
        Options.outputAndServer(spec);
        ClusterOption.declareTimeout(spec, "all");
    }

    private static @Nullable String user(Arguments arguments, Session session) {
        String named = arguments.textOrNull("-u");
        return arguments.has("--mine") || "me".equals(named)
                ? new JobNames(Servers.client(arguments, session), session).user(arguments)
                : named;
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String by = arguments.text("--by").orElse("user");
        boolean tokens =
                arguments.has("--tokens")
                        || by.matches("(?i)(.*,)?\\s*(key|model|service)\\s*(,.*)?");
        Query query =
                Query.NONE
                        .with("by", by)
                        .with("since", arguments.textOrNull("--since"))
                        .with("until", arguments.textOrNull("--until"))
                        .with(
                                "zone",
                                arguments.text("--zone").orElse(tokens ? "UTC" : LocalZone.id()))
                        .with("user", user(arguments, session))
                        .with("queue", arguments.textOrNull("-q"));
        if (tokens) {
            return TokenTable.print(arguments, session, by, query);
        }
        OutputFormat format = Listing.format(arguments);
        var all = AllClusters.ask(arguments, session, client -> client.usage(query));
        if (all.isPresent()) {
            int code =
                    all.get()
                            .print(
                                    listing(by, format.forPeople()),
                                    format,
                                    reply -> rows(reply, format, UsageReport.Item.class));
            all.get()
                    .values()
                    .forEach((name, reply) ->
                            notes(reply.value(), "cluster " + name + ": ", format, session));
            return code;
        }
        Reply<UsageReport> reply = Servers.client(arguments, session).usage(query);
        List<UsageReport.Item> rows = rows(reply, format, UsageReport.Item.class).values();
        if (format.forPeople() && rows.isEmpty()) {
            session.say("No jobs ran in this period.");
        } else {
            listing(by, format.forPeople()).print(session, format, reply.json(), rows);
        }
        session.out().flush();
        notes(reply.value(), "", format, session);
        return ExitCode.OK;
    }

    /// {@return the groups; a table of several ends with their total}
    static <T> Items<T> rows(Reply<?> reply, OutputFormat format, Class<T> type) {
        List<Json> rows = new ArrayList<>(reply.json().at("items").items());
        if (format.forPeople() && rows.size() > 1) {
            rows.add(reply.json().at("total"));
        }
        return Items.of(new Json.Obj(Map.of("items", new Json.Arr(rows))), type);
    }

    private static void notes(
            UsageReport report, String cluster, OutputFormat format, Session session) {
        if (report.rounded()) {
            session.say("note: " + cluster + period(report.since(), report.until()));
        }
        for (UsageReport.Gap gap : report.gaps()) {
            session.say(
                    "warning: "
                            + cluster
                            + "the history has a gap: usage may be missing "
                            + (gap.from() == null ? "before " : "from " + gap.from() + " to ")
                            + gap.until());
        }
        if (format.forPeople() && report.total().costDollars() == null) {
            session.say(
                    "note: "
                            + cluster
                            + (report.total().knownCostDollars() == 0
                                    ? "no price was set for this period, so its cost is unknown; `stoker price set` sets prices"
                                    : String.format(
                                            Locale.ROOT,
                                            "%.3f GPU-hours had no price, so their cost is unknown; the rest cost $%.2f. `stoker price set` sets prices.",
                                            report.total().unpricedGpuHours(),
                                            report.total().knownCostDollars())));
        }
    }

    static String period(@Nullable String since, @Nullable String until) {
        return "usage is kept in whole hours or days of UTC, so this report covers the time %suntil %s"
                .formatted(since == null ? "" : "from " + since + " ", until);
    }

    private static Listing<UsageReport.Item> listing(String by, boolean forPeople) {
        List<Listing.Column<UsageReport.Item>> columns = new ArrayList<>();
        for (String group : by.toLowerCase(Locale.ROOT).split(",")) {
            String total = columns.isEmpty() ? "total" : "";
            columns.add(
                    left(
                            group.strip().toUpperCase(Locale.ROOT),
                            item -> Objects.requireNonNullElse(name(item, group.strip()), total)));
        }
        int digits = forPeople ? 2 : 6;
        String unknown = forPeople ? "unknown" : "";
        columns.add(right("JOBS", UsageReport.Item::jobs));
        columns.add(right("GPU-HOURS", item -> number(item.gpuHours(), digits, unknown)));
        columns.add(right("WASTED %", item -> number(100 * item.wastedRatio(), 1, unknown)));
        columns.add(right("KWH", item -> number(item.energyKwh(), digits, unknown)));
        columns.add(right("KG CO2", item -> number(item.carbonKg(), digits, "")));
        columns.add(right("DOLLARS", item -> number(item.costDollars(), digits, unknown)));
        columns.add(
                Listing.Column.<UsageReport.Item>right(
                                "WASTED DOLLARS",
                                item -> number(item.wastedDollars(), digits, unknown))
                        .onlyWide());
        // Last, because scripts may read the others by position.
        columns.add(right("IDLE GPU-HOURS", item -> number(item.idleGpuHours(), digits, "")));
        columns.add(right("MEASURED KWH", item -> number(item.measuredEnergyKwh(), digits, "")));
        return new Listing<>(
                "usage", item -> String.valueOf(columns.getFirst().cell().apply(item)), columns);
    }

    private static @Nullable String name(UsageReport.Item item, String group) {
        return switch (group) {
            case "user" -> item.user();
            case "queue", "account" -> item.queue();
            case "hour" -> item.hour();
            case "day" -> item.day();
            case "month" -> item.month();
            default -> group.startsWith("label:") ? item.label() : item.gpuType();
        };
    }

    static String number(@Nullable Double value, int digits, String unknown) {
        return value == null ? unknown : String.format(Locale.ROOT, "%." + digits + "f", value);
    }
}
