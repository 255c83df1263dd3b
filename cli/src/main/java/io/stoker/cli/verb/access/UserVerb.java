package io.stoker.cli.verb.access;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.access.ClusterUser;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.Users;
import io.stoker.model.reason.Plural;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/// `stoker users` and `stoker user`.
public final class UserVerb {

    private UserVerb() {}

    public static Verb verb() {
        return Verb.group(
                "user",
                Verb.Group.NODES,
                "List, disable, enable and delete users.",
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
                                deleteVerb()));
    }

    private static Verb deleteVerb() {
        return Verb.of(
                "delete",
                "Delete users with their tokens, secrets, services and schedules. Ended jobs and usage stay.",
                List.of("stoker user delete ada"),
                spec -> {
                    Options.words(spec, "USER...", "Names of users who have no jobs left.");
                    Options.server(spec);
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
                                session.out().printf("user %s was deleted%n", each);
                            });
                });
    }

    private static List<String> names(Arguments arguments) {
        return arguments.names("user", "expected the name of a user; `stoker users` lists them");
    }

    public static Verb listVerb(String name) {
        return new ListVerb<>(
                name,
                "List users, their queues and their use.",
                List.of("stoker users", "stoker users -o wide"),
                (client, filters, max) -> client.users().list(filters, max),
                _ -> listing(),
                ListVerb.Filter.NAMES);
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
