package io.stoker.cli.verb.access;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.access.ClusterUser;
import io.stoker.api.access.OidcUser;
import io.stoker.api.access.OidcUserRequest;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.client.Users;
import io.stoker.model.text.Plural;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker users` and `stoker user`.
public final class UserVerb {

    private static final int MAX_USERS = 1_000_000;

    private UserVerb() {}

    public static Verb verb() {
        return Verb.group(
                "user",
                Verb.Group.NODES,
                "List, disable, enable, link and delete users.",
                List.of("stoker user list", "stoker user disable ada"),
                () ->
                        List.of(
                                listVerb("list"),
                                change(
                                        "disable",
                                        "End users' sign-ins, shells and scheduled runs. Their jobs continue.",
                                        Users::disable),
                                change(
                                        "enable",
                                        "Enable disabled users; their tokens work again.",
                                        Users::enable),
                                linkVerb(),
                                deleteVerb()));
    }

    private static Verb linkVerb() {
        return Verb.of(
                "link",
                "Let an account of the OpenID Connect issuer sign in as a user who exists.",
                List.of("stoker user link ada --subject 248289761001"),
                spec -> {
                    Options.words(
                            spec, "USER", "Your own name, or any for cluster administrators.");
                    Options.text(
                            spec,
                            "SUB",
                            "The account's claim sub, which its refused sign-in shows.",
                            "--subject");
                    Options.text(
                            spec,
                            "CODE",
                            "From that sign-in. Cluster administrators need none.",
                            "--code");
                    Options.outputAndServer(spec);
                },
                UserVerb::link);
    }

    private static int link(Arguments arguments, Session session) {
        List<String> names = names(arguments);
        if (names.size() != 1 || !(arguments.textOrNull("--subject") instanceof String subject)) {
            throw CliFailure.usage(
                    "expected one user and --subject; a refused sign-in shows the whole command");
        }
        var request =
                new OidcUserRequest(names.getFirst(), subject, arguments.textOrNull("--code"));
        Reply<OidcUser> linked = Servers.client(arguments, session).users().link(request);
        Listing.report(
                arguments,
                session,
                linked.json(),
                "user %s is linked to an account of %s"
                        .formatted(linked.value().name(), linked.value().issuer()));
        return ExitCode.OK;
    }

    private static Verb deleteVerb() {
        return Verb.of(
                "delete",
                "Delete users with their tokens, secrets, services and schedules. Ended jobs and usage stay.",
                List.of("stoker user delete ada"),
                spec -> {
                    Options.words(spec, "USER...", "Names of users who have no jobs left.");
                    Options.outputAndServer(spec);
                },
                (arguments, session) -> {
                    List<String> names = names(arguments);
                    Users users = Servers.client(arguments, session).users();
                    return EachName.run(
                            "user",
                            names,
                            session,
                            each -> {
                                users.delete(each);
                                Listing.report(
                                        arguments,
                                        session,
                                        Listing.done("delete", "user/" + each),
                                        "user %s was deleted".formatted(each));
                            });
                });
    }

    private static List<String> names(Arguments arguments) {
        return arguments.names("user", "expected the name of a user; `stoker users` lists them");
    }

    public static Verb listVerb(String name) {
        return new NamedVerb(
                name,
                Verb.Group.NODES,
                "List users, their queues and their use. Only cluster operators see other users.",
                List.of("stoker users", "stoker users -o wide")) {
            @Override
            public void declare(CommandSpec spec) {
                Options.names(spec);
                Options.text(spec, "TEXT", "Only items that contain this text.", "--grep");
                Options.outputAndServer(spec);
            }

            @Override
            public int run(Arguments arguments, Session session) {
                return list(arguments, session);
            }
        };
    }

    private static int list(Arguments arguments, Session session) {
        Query query = Query.NONE.with("q", arguments.textOrNull("--grep"));
        Items<ClusterUser> users =
                Servers.client(arguments, session).users().list(query, MAX_USERS);
        listing().printNamed(arguments, session, users);
        // A cluster's list has an administrator, so this one is only the caller's own row.
        if (Listing.format(arguments).forPeople()
                && !arguments.has("--grep")
                && users.values().size() == 1
                && !"admin".equals(users.values().getFirst().role())) {
            session.out().flush();
            session.say(
                    "note: only cluster operators see other users here; `stoker gpus --by-user` shows who holds GPUs");
        }
        return ExitCode.OK;
    }

    private static Verb change(
            String name, String summary, BiFunction<Users, String, Reply<ClusterUser>> change) {
        return Verb.of(
                name,
                summary,
                List.of("stoker user " + name + " ada"),
                spec -> {
                    Options.words(spec, "USER...", "Names of users.");
                    Options.outputAndServer(spec);
                },
                (arguments, session) -> {
                    List<String> names = names(arguments);
                    Users users = Servers.client(arguments, session).users();
                    return EachName.run(
                            "user",
                            names,
                            session,
                            each -> print(arguments, session, change.apply(users, each)));
                });
    }

    private static void print(Arguments arguments, Session session, Reply<ClusterUser> reply) {
        if (!Listing.format(arguments).forPeople()) {
            listing().print(session, Listing.format(arguments), reply);
            return;
        }
        ClusterUser user = reply.value();
        session.out().printf("user %s is %s%n", user.name(), state(user));
        long jobs = user.running() + user.pending();
        if (user.disabled() && jobs > 0) {
            session.say(
                    "%s has %s left; to end them: stoker cancel --user %1$s"
                            .formatted(user.name(), Plural.of(jobs, "job")));
        }
    }

    private static String state(ClusterUser user) {
        return user.disabled() ? "disabled" : "enabled";
    }

    private static Listing<ClusterUser> listing() {
        return new Listing<>(
                "user",
                ClusterUser::name,
                List.of(
                        left("USER", ClusterUser::name),
                        left("STATE", UserVerb::state),
                        left("ROLE", user -> Objects.requireNonNullElse(user.role(), "-")),
                        left(
                                "QUEUES",
                                user ->
                                        user.queues().isEmpty()
                                                ? "-"
                                                : String.join(",", user.queues())),
                        right("GPUS", user -> Cells.milli(user.heldGpuMilli())),
                        right("RUNNING", ClusterUser::running),
                        right("PENDING", ClusterUser::pending),
                        right("SERVICES", ClusterUser::services),
                        right("SCHEDULES", ClusterUser::schedules),
                        right("TOKENS", ClusterUser::tokens),
                        left("GROUPS", (ClusterUser user) -> String.join(",", user.groups()))
                                .onlyWide()));
    }
}
