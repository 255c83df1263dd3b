package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.LocalZone;
import io.stoker.cli.output.PagedListing;
import io.stoker.cli.verb.AllClusters;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.model.text.Plural;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker jobs`: who runs, who waits.
public final class JobsVerb extends NamedVerb {
    private static final List<String> FILTERS =
            List.of(
                    "-a", "--state", "-q", "-u", "--mine", "--realm", "-l", "--grep", "--since",
                    "--until", "--next");

    public JobsVerb() {
        super(
                "jobs",
                Group.JOBS,
                "List pending and running jobs; -a includes finished ones.",
                List.of(
                        "stoker jobs",
                        "stoker jobs --mine",
                        "stoker jobs --next --queue research/nlp",
                        "stoker jobs --cluster all",
                        "stoker jobs -a --queue research/nlp",
                        "stoker jobs --state FAILED,TIMED_OUT -o wide",
                        "stoker jobs -o json | jq '.items[].metadata.id'"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.flag(spec, "Finished jobs too.", "-a", "--all");
        Options.text(spec, "STATES", "Only these states, such as RUNNING,PENDING.", "--state");
        Options.text(spec, "QUEUE", "Only this queue.", "-q", "--queue");
        Options.text(spec, "USER", "Only jobs of this user.", "-u", "--user");
        Options.flag(spec, "Only your own jobs.", "--mine");
        Options.flag(
                spec,
                "Only waiting jobs, in the order in which the scheduler tries them.",
                "--next");
        Options.text(spec, "REALM", "real or simulated.", "--realm");
        Options.text(
                spec,
                "LABELS",
                "Only jobs with these labels, such as team=nlp.",
                "-l",
                "--selector");
        Options.text(
                spec, "TEXT", "Only jobs with this text in name, user, queue or labels.", "--grep");
        Options.text(
                spec,
                "TIME",
                "Only jobs that had not ended before this time, such as 2026-11-01 or 7d; implies -a.",
                "--since");
        Options.text(
                spec, "TIME", "Only jobs that were submitted by this time; implies -a.", "--until");
        Options.text(spec, "N", "At most N jobs (default 1000).", "--limit");
        Options.output(spec);
        Options.flag(spec, "The same as -o wide.", "-w", "--wide");
        Options.server(spec);
        ClusterOption.declareTimeout(spec, "all");
    }

    /// {@return what it asks for without options}
    public static Query usualQuery() {
        return JobColumns.listing(new Ink(false))
                .narrow(
                        Query.NONE.with("state", "active").with("sort", "metadata.id"),
                        OutputFormat.TABLE);
    }

    private static Query filters(Arguments arguments, StokerClient client, Session session) {
        String states = String.join(",", states(arguments));
        boolean timed = arguments.has("--since") || arguments.has("--until");
        String usual = arguments.has("-a") || timed ? null : "active";
        return Query.NONE
                .with("state", states.isEmpty() ? usual : states)
                .with("queue", arguments.textOrNull("-q"))
                .with("user", new JobNames(client, session).user(arguments))
                .with("since", arguments.textOrNull("--since"))
                .with("until", arguments.textOrNull("--until"))
                .with(
                        "zone",
                        timed || Listing.format(arguments) == OutputFormat.CSV
                                ? LocalZone.id()
                                : null)
                .with("realm", arguments.textOrNull("--realm"))
                .with("labelSelector", arguments.textOrNull("-l"))
                .with("q", arguments.textOrNull("--grep"))
                .with("sort", arguments.has("--next") ? "position" : "metadata.id");
    }

    private static List<String> states(Arguments arguments) {
        return List.of(
                arguments.text("--state").orElse("").toUpperCase(Locale.ROOT).split(",", -1));
    }

    private static Query narrow(Query query, Listing<Job> listing, OutputFormat format) {
        return format == OutputFormat.NAME
                ? query.with("fields", "metadata.id,status.state,status.tasks.pending")
                : listing.narrow(query, format);
    }

    private static Query withWaitingTasks(Query query, Arguments arguments, OutputFormat format) {
        return states(arguments).contains("PENDING")
                ? query.with("waitingTasks", format.forPeople() ? "grouped" : "each")
                : query;
    }

    /// The name of a running array would hand its waiting tasks to `cancel` too. Its running tasks
    /// have names of their own.
    private static Items<Job> withoutWaitingTasks(
            Items<Job> page, Arguments arguments, OutputFormat format) {
        List<String> states = states(arguments);
        if (format != OutputFormat.NAME
                || !states.contains("RUNNING")
                || states.contains("PENDING")
                || states.contains("ACTIVE")) {
            return page;
        }
        return new Items<>(
                page.values().stream()
                        .filter(job ->
                                job.status().tasks() == null || job.status().tasks().pending() == 0)
                        .toList(),
                page.json());
    }

    @Override
    public int run(Arguments arguments, Session session) {
        if (arguments.has("--next") && Stream.of("-a", "--state").anyMatch(arguments::has)) {
            throw CliFailure.usage("--next lists only waiting jobs; leave out --all and --state");
        }
        int most = arguments.whole("--limit", 1, 1_000_000).orElse(1_000L).intValue();
        OutputFormat asked = Listing.format(arguments);
        OutputFormat format =
                arguments.has("-w") && asked == OutputFormat.TABLE ? OutputFormat.WIDE : asked;
        Listing<Job> listing = JobColumns.listing(session.ink());
        Function<StokerClient, Query> query =
                client ->
                        withWaitingTasks(
                                narrow(filters(arguments, client, session), listing, format),
                                arguments,
                                format);
        var all =
                AllClusters.ask(
                        arguments,
                        session,
                        client ->
                                withoutWaitingTasks(
                                        client.jobs().list(query.apply(client), most),
                                        arguments,
                                        format));
        if (all.isPresent()) {
            return AllClusters.printItems(all.get(), listing, format);
        }
        var list = new PagedListing<>(listing, session, format);
        Map<String, Integer> counts = new LinkedHashMap<>();
        StokerClient client = Servers.client(arguments, session);
        Consumer<Items<Job>> print =
                page -> {
                    list.accept(withoutWaitingTasks(page, arguments, format));
                    page.values()
                            .forEach(job ->
                                    counts.merge(
                                            job.status().state().toLowerCase(Locale.ROOT),
                                            1,
                                            Integer::sum));
                };
        if (format == OutputFormat.CSV) {
            client.jobs().csvPages(query.apply(client), most, list::accept);
        } else {
            client.jobs().pages(query.apply(client), most, print);
        }
        list.finish();
        if (format.forPeople() && counts.isEmpty()) {
            session.say(
                    FILTERS.stream().anyMatch(arguments::has)
                            ? "No matching jobs."
                            : "No pending or running jobs. `stoker jobs -a` shows finished ones.");
            return ExitCode.OK;
        }
        if (format.forPeople() && session.terminal().outInteractive()) {
            session.say(session.errInk().dim(summary(counts)));
        }
        return ExitCode.OK;
    }

    private static String summary(Map<String, Integer> counts) {
        List<String> parts = new ArrayList<>();
        counts.forEach((state, count) -> parts.add(count + " " + state.replace('_', ' ')));
        int total = counts.values().stream().mapToInt(Integer::intValue).sum();
        return Plural.of(total, "job") + ": " + String.join(", ", parts);
    }
}
