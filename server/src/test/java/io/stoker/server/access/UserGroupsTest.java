package io.stoker.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.ChangeSettings;
import io.stoker.model.Command;
import io.stoker.model.CronRule;
import io.stoker.model.FeatureLevel;
import io.stoker.model.ScheduleSpec;
import io.stoker.model.User;
import io.stoker.model.UserCommand;
import io.stoker.server.TestWaits;
import io.stoker.server.http.TestCluster;
import io.stoker.server.http.TestServer;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.testing.Slow;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserGroupsTest {

    /// The state gets groups that are out of date: `root` is in its group, and `daemon` is not.
    @ParameterizedTest
    @ValueSource(strings = {"schedule: '0 0 1 1 *'", "kind: Service"})
    void ownersGainAndLoseMembershipWithoutARequest(String kind) throws InterruptedException {
        try (TestServer server = new TestServer()) {
            TestCluster cluster = server.cluster;
            Views views = cluster.controller().views();
            cluster.ask(at -> new Command.RaiseFeatureLevel(at, FeatureLevel.NEWEST));
            for (String user : List.of("root", "daemon")) {
                String file = "name: %s\nuser: %s\nrun: x\n%s".formatted(user, user, kind);
                TestServer.Got got =
                        server.post("/api/v1/jobs", file, "Content-Type", "application/yaml");
                assertThat(got.status()).as(got.body()).isEqualTo(201);
            }
            server.send(
                    "PUT", "/api/v1/queues/default", "{\"admission\":{\"members\":[\"@root\"]}}");
            cluster.ask(at -> new UserCommand.SetUserGroups(at, "root", false, List.of()));
            cluster.ask(at -> new UserCommand.SetUserGroups(at, "daemon", false, List.of("root")));
            assertThat(members(views)).containsExactly("daemon");

            Thread watch =
                    Thread.startVirtualThread(
                            () -> new UserGroups(cluster.controller()).watchOwners(10));
            try {
                TestWaits.await().until(() -> members(views), List.of("root")::equals);
            } finally {
                watch.interrupt();
                watch.join();
            }
        }
    }

    @Test
    @Slow
    void aFailedWriteRefusesTheCallerAndIsNotCached() {
        try (TestServer server = new TestServer()) {
            TestCluster cluster = server.cluster;
            cluster.ask(at -> new Command.RaiseFeatureLevel(at, FeatureLevel.NEWEST));
            server.send(
                    "PUT", "/api/v1/queues/default", "{\"admission\":{\"members\":[\"@root\"]}}");
            cluster.ask(at -> new UserCommand.SetUserGroups(at, "daemon", false, List.of("root")));
            UserGroups groups = new UserGroups(refusingOnce(cluster.controller()));

            assertThatThrownBy(() -> groups.refresh("daemon"))
                    .isInstanceOf(NotAllowedException.class)
                    .hasMessageContaining("could not be stored");
            assertThat(members(cluster.controller().views())).contains("daemon");

            groups.refresh("daemon");
            assertThat(members(cluster.controller().views())).doesNotContain("daemon");
        }
    }

    /// {@return the controller, but overloaded at its first proposal}
    private static Controller refusingOnce(Controller real) {
        AtomicBoolean refused = new AtomicBoolean();
        InvocationHandler calls =
                (_, method, arguments) ->
                        method.getName().equals("propose") && !refused.getAndSet(true)
                                ? CompletableFuture.failedFuture(
                                        new Controller.OverloadedException("busy"))
                                : method.invoke(real, arguments);
        return (Controller)
                Proxy.newProxyInstance(
                        Controller.class.getClassLoader(),
                        new Class<?>[] {Controller.class},
                        calls);
    }

    private static List<String> members(Views views) {
        return Stream.of("root", "daemon")
                .filter(user -> views.admission("default").hasMember(user, views::user))
                .toList();
    }

    @Test
    void ofTooManyGroupsThoseOfQueuesAreKept() {
        try (var c = new SharedCluster()) {
            c.given(at -> members(at, "@zoo"));
            List<String> many = new ArrayList<>(List.of("a".repeat(128), "a".repeat(127)));
            IntStream.range(0, User.MAX_GROUPS).forEach(number -> many.add("g" + number));
            many.add("zoo");
            var groups = new UserGroups(c.cluster.controller());

            assertThat(groups.store("bob", true, many)).isTrue();
            assertThat(groups.store("bob", true, many)).isTrue();

            assertThat(c.all.queuesOf("bob")).containsExactly("lab");
            assertThat(c.all.user("bob").toString())
                    .contains("a".repeat(127))
                    .doesNotContain("a".repeat(128));
        }
    }

    @Test
    void aSubmissionAndANewGroupReadUnixGroups() {
        try (var c = new SharedCluster()) {
            var groups = new UserGroups(c.cluster.controller());
            c.given(at -> members(at, "@root\n@daemon\ndaemon"));
            c.given(at ->
                    new Command.PutSchedule(
                            at,
                            new ScheduleSpec(
                                    "nightly",
                                    CronRule.utc("@daily"),
                                    ScheduleSpec.Overlap.SKIP,
                                    true,
                                    SharedCluster.JOB.withUser("daemon")),
                            at + 86_400_000,
                            "daemon"));
            User before = c.all.user("daemon");

            groups.refreshFor(
                    new Command.SubmitJob(0, SharedCluster.JOB.withUser("root"), Optional.empty()));
            groups.refreshFor(members(0, "ada"));
            assertThat(c.all.queuesOf("root")).containsExactly("lab");
            assertThat(c.all.user("daemon")).isEqualTo(before);

            groups.refreshFor(members(0, "@daemon"));
            assertThat(c.all.user("daemon")).isNotEqualTo(before);
        }
    }

    private static Command members(long at, String lines) {
        return new ChangeSettings(
                at, ChangeSettings.Kind.QUEUE, "lab", Map.of("admission.members", lines), "root");
    }
}
