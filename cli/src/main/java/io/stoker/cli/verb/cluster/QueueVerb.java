package io.stoker.cli.verb.cluster;

import io.stoker.api.policy.Queue;
import io.stoker.api.policy.QueueChange;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.SettingOptions;
import io.stoker.client.Query;
import io.stoker.client.Queues;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.model.queue.QueueSettings;
import java.util.List;
import java.util.function.BiFunction;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker queue`: tenants' places, their shares, quotas and limits.
public final class QueueVerb {

    private QueueVerb() {}

    public static Verb verb() {
        return Verb.group(
                "queue",
                Verb.Group.NODES,
                "List, show, create, change, pause, resume and delete queues.",
                List.of(
                        "stoker queue list",
                        "stoker queue create research/vision --weight 3 --quota 16 --borrow 8",
                        "stoker queue set research/vision --lend 4 --max-jobs-per-user 2",
                        "stoker queue show research/vision",
                        "stoker queue pause research/vision",
                        "stoker queue delete research/vision"),
                QueueVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                listVerb("list"),
                showVerb(),
                new Put("create", "Create a queue."),
                new Put("set", "Change a queue; other settings are kept."),
                change("pause", "Pause queues: no new jobs start.", Queues::pause, "paused"),
                change("resume", "Resume paused queues.", Queues::resume, "open"),
                change(
                        "delete",
                        "Delete queues that no job, schedule or service uses.",
                        Queues::delete,
                        "deleted"));
    }

    /// {@return `stoker queue list`, which is also `stoker queues`}
    public static Verb listVerb(String name) {
        return new ListVerb<>(
                name,
                "List queues and their pending jobs.",
                List.of("stoker queues", "stoker queues -o json"),
                (client, filters, max) -> client.queues().list(filters, max),
                _ -> QueueText.listing());
    }

    private static String queue(Arguments arguments) {
        return arguments.only("queue").replaceFirst("^queue/", "");
    }

    private static void print(Arguments arguments, Session session, Reply<Queue> queue) {
        if (Listing.format(arguments).forPeople()) {
            QueueText.lines(queue.value()).forEach(session.out()::println);
        } else {
            QueueText.listing().print(session, Listing.format(arguments), queue);
        }
    }

    /// `stoker queue create` and `set`.
    private record Put(String name, String summary) implements Verb {
        @Override
        public List<String> examples() {
            return name.equals("create")
                    ? List.of(
                            "stoker queue create research",
                            "stoker queue create nlp --members ada,@nlp --max-priority normal --max-time 2d",
                            "stoker queue create research/vision --quota 16 --borrow 8 --lend 4")
                    : List.of(
                            "stoker queue set research --weight 3",
                            "stoker queue set research --quota 16 --borrow any --max-jobs none");
        }

        @Override
        public Group group() {
            return Group.NODES;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.words(spec, "QUEUE", "Queue name, a path such as research/vision.");
            QueueOptions.declare(spec);
            Options.outputAndServer(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) {
            String queue = queue(arguments);
            QueueChange wanted = QueueOptions.read(arguments);
            StokerClient client = Servers.client(arguments, session);
            if (name.equals("create")) {
                requireNew(client, queue);
            } else {
                requireChange(wanted);
                client.queues().get(queue);
            }
            Reply<Queue> changed =
                    SettingOptions.send(
                            QueueSettings.TABLE, () -> client.queues().put(queue, wanted));
            print(arguments, session, changed);
            InheritanceText.warning(changed.value(), arguments::has).ifPresent(session::say);
            if (arguments.has("--owns")
                    && changed.value().status().unknownOwnNodes() instanceof String unknown) {
                session.say(
                        "warning: --owns names unknown nodes: %s; check their names, or it applies when they join"
                                .formatted(unknown));
            }
            return ExitCode.OK;
        }

        private static void requireChange(QueueChange wanted) {
            if (RecordJson.write(wanted).fields().isEmpty()) {
                throw CliFailure.usage(
                        "expected what to change, such as --weight 3; `stoker queue set --help` lists it");
            }
        }

        private static void requireNew(StokerClient client, String queue) {
            boolean known =
                    client.queues().list(Query.NONE.with("q", queue), 1_000).values().stream()
                            .anyMatch(each -> each.metadata().name().equals(queue));
            if (known) {
                throw new CliFailure(
                        ExitCode.CONFLICT,
                        "queue %s exists; `stoker queue set %s` changes it"
                                .formatted(queue, queue));
            }
        }
    }

    private static Verb showVerb() {
        return Verb.of(
                "show",
                "Show one queue: its limits and usage.",
                List.of("stoker queue show research/vision", "stoker queue show default -o yaml"),
                spec -> {
                    Options.words(spec, "QUEUE", "Queue name.");
                    Options.outputAndServer(spec);
                },
                QueueVerb::show);
    }

    private static int show(Arguments arguments, Session session) {
        String name = queue(arguments);
        print(arguments, session, Servers.client(arguments, session).queues().get(name));
        return ExitCode.OK;
    }

    /// @param done what the queue is afterwards
    private static Verb change(
            String name,
            String summary,
            BiFunction<Queues, String, Reply<Queue>> change,
            String done) {
        return Verb.of(
                name,
                summary,
                List.of("stoker queue " + name + " research/vision"),
                spec -> {
                    Options.words(spec, "QUEUE...", "Names of queues.");
                    Options.outputAndServer(spec);
                },
                (arguments, session) -> {
                    for (String each :
                            arguments.names(
                                    "queue",
                                    "expected the name of a queue; `stoker queue list` lists them")) {
                        Reply<Queue> changed =
                                change.apply(Servers.client(arguments, session).queues(), each);
                        Listing.report(
                                arguments,
                                session,
                                changed.json(),
                                "queue %s is %s"
                                        .formatted(changed.value().metadata().name(), done));
                    }
                    return ExitCode.OK;
                });
    }
}
