package io.stoker.cli.verb.job;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.job.Schedule;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.Schedules;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/// `stoker schedule`: jobs that recur.
public final class ScheduleVerb {

    private ScheduleVerb() {}

    public static Verb verb() {
        return Verb.group(
                "schedule",
                Verb.Group.JOBS,
                "List, show, pause, resume and delete schedules of jobs.",
                List.of(
                        "stoker schedule list",
                        "stoker schedule show nightly",
                        "stoker schedule pause nightly",
                        "stoker submit nightly.yaml   # a job file with `schedule` makes one"),
                ScheduleVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                new ListVerb<>(
                        "list",
                        "List schedules, when each is due next and its last job.",
                        List.of("stoker schedule list", "stoker schedule list -o json"),
                        (client, filters, max) -> client.schedules().list(filters, max),
                        _ -> listing()),
                showVerb(),
                change(
                        "pause",
                        "Pause schedules: due runs are skipped.",
                        Schedules::pause,
                        _ -> "paused"),
                change(
                        "resume",
                        "Resume schedules from their next due time.",
                        Schedules::resume,
                        one -> "runs again. " + nextTimes(one)),
                change(
                        "delete",
                        "Delete schedules; their jobs are kept.",
                        Schedules::delete,
                        _ -> "deleted"));
    }

    /// {@return what there is to say about the next times, such as `Next: 2026-01-05T06:00:00Z,
    /// ...`}
    static String nextTimes(Schedule schedule) {
        List<String> times = schedule.status().nextTimes();
        return times.isEmpty() ? "It is paused." : "Next: " + String.join(", ", times) + ".";
    }

    private static Verb showVerb() {
        return Verb.of(
                "show",
                "Show one schedule: its rule, next times and last runs.",
                List.of("stoker schedule show nightly", "stoker schedule show nightly -o yaml"),
                spec -> {
                    Options.words(spec, "SCHEDULE", "Schedule name.");
                    Options.outputAndServer(spec);
                },
                ScheduleVerb::show);
    }

    private static int show(Arguments arguments, Session session) {
        String name = arguments.only("schedule").replaceFirst("^schedule/", "");
        Reply<Schedule> reply = Servers.client(arguments, session).schedules().get(name);
        if (!Listing.format(arguments).forPeople()) {
            listing().print(session, Listing.format(arguments), reply);
            return ExitCode.OK;
        }
        Schedule one = reply.value();
        session.out()
                .printf(
                        "%s  %s  %s  overlap: %s%n%s%n",
                        one.metadata().name(),
                        one.spec().cron(),
                        one.spec().zone(),
                        one.spec().overlap(),
                        nextTimes(one));
        for (Schedule.Run run : one.status().runs()) {
            session.out()
                    .printf(
                            "due %s  %s  %s%n",
                            run.dueAt(),
                            run.workflow() == null
                                    ? "job " + run.jobId()
                                    : "workflow " + run.workflow(),
                            Objects.toString(run.state(), "forgotten"));
        }
        return ExitCode.OK;
    }

    /// @param done says what the schedule is afterwards
    private static Verb change(
            String name,
            String summary,
            BiFunction<Schedules, String, Reply<Schedule>> change,
            Function<Schedule, String> done) {
        return Verb.of(
                name,
                summary,
                List.of("stoker schedule " + name + " nightly"),
                spec -> {
                    Options.words(spec, "SCHEDULE...", "Names of schedules.");
                    Options.outputAndServer(spec);
                },
                (arguments, session) -> {
                    for (String each :
                            arguments.names(
                                    "schedule",
                                    "expected the name of a schedule; `stoker schedule list` lists them")) {
                        Reply<Schedule> changed =
                                change.apply(Servers.client(arguments, session).schedules(), each);
                        Listing.report(
                                arguments,
                                session,
                                changed.json(),
                                "schedule %s %s".formatted(each, done.apply(changed.value())));
                    }
                    return ExitCode.OK;
                });
    }

    static Listing<Schedule> listing() {
        return new Listing<>(
                "schedule",
                one -> one.metadata().name(),
                List.of(
                        left("SCHEDULE", one -> one.metadata().name()),
                        left("CRON", one -> one.spec().cron()),
                        left("ZONE", one -> one.spec().zone()),
                        left("STATE", one -> one.spec().paused() ? "paused" : "active"),
                        left(
                                "NEXT",
                                one -> one.status().nextTimes().stream().findFirst().orElse("")),
                        right(
                                "LAST JOB",
                                one -> lastRun(one).map(Schedule.Run::jobId).orElse(null)),
                        left(
                                        "LAST DUE",
                                        (Schedule one) ->
                                                lastRun(one).map(Schedule.Run::dueAt).orElse(""))
                                .onlyWide(),
                        left("OVERLAP", (Schedule one) -> one.spec().overlap()).onlyWide()));
    }

    private static Optional<Schedule.Run> lastRun(Schedule schedule) {
        return schedule.status().runs().stream().findFirst();
    }
}
