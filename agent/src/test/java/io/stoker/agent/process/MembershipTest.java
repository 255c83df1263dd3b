package io.stoker.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.GangFile;
import io.stoker.agent.workdir.Notifier;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A worker asks about its gang, and waits for it to change.
@Timeout(value = 30, unit = TimeUnit.SECONDS)
class MembershipTest {
    private static final WorkerKey FIRST = new WorkerKey(7, 1, 0);
    private static final Order.Gang TWO = new Order.Gang(List.of("a", "a"), "10.0.0.1", 20_001);

    /// Ranks 1 to 4 left, one more joined.
    private static final Order.Gang LATER =
            new Order.Gang(List.of("a", "b"), "10.0.0.1", 20_001, List.of(0, 5), Membership.FIRST);

    @TempDir Path directory;
    private GangFile gangs;
    private WorkerDirectory worker;

    @BeforeEach
    void startedWithAGangOfTwo() throws IOException {
        Notifier.install(directory);
        gangs = new GangFile(directory);
        worker = WorkerDirectory.of(directory, FIRST);
        worker.create(new WorkerDirectory.Spec("boot", 0, "", "", 0, 0, "", 0, "", ""));
        gangs.set(FIRST, TWO);
        gangs.know(FIRST, TWO);
        gangs.write(FIRST);
    }

    private Process notify(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(directory.resolve("stoker-notify") + ""));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("STOKER_NOTIFY", worker.notifications().toString());
        builder.environment().put("STOKER_GANG_FILE", worker.gang().toString());
        return builder.start();
    }

    private static String printed(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private void changeTo(Order.Gang gang) throws IOException {
        gangs.set(FIRST, gang);
        gangs.write(FIRST);
    }

    @Test
    void printsTheGangWithoutWaiting() throws Exception {
        assertThat(printed(notify("membership")))
                .isEqualTo(
                        "{\"rank\":0,\"worldSize\":2,\"member\":0,\"members\":[0,1],\"nodes\":[\"a\",\"a\"],"
                                + "\"masterAddress\":\"10.0.0.1\",\"masterPort\":20001,\"generation\":0}");
    }

    @Test
    void waitsUntilTheGangChanges() throws Exception {
        Process waiting = notify("wait-membership");
        boolean early = waiting.waitFor(100, TimeUnit.MILLISECONDS);
        changeTo(LATER);

        assertThat(early).isFalse();
        assertThat(printed(waiting)).contains("\"members\":[0,5]");
    }

    @Test
    void missesNoChangeBetweenTwoCalls() throws Exception {
        changeTo(LATER);
        String first = printed(notify("wait-membership"));
        changeTo(TWO);
        String second = printed(notify("wait-membership"));

        assertThat(first).contains("\"members\":[0,5]");
        assertThat(second).contains("\"members\":[0,1]");
    }

    @Test
    void comparesWithTheGangThatItIsGiven() throws Exception {
        String two = printed(notify("membership"));
        assertThat(printed(notify("wait-membership", "another"))).isEqualTo(two);

        Process waiting = notify("wait-membership", two);
        changeTo(LATER);
        assertThat(printed(waiting)).contains("\"members\":[0,5]");
    }

    private static Order.Gang replaced(int generation, boolean finishing) {
        var peer = new Membership.Peer(0, 0, "10.0.0.1", 20_001, -1);
        return new Order.Gang(
                List.of("a"),
                "10.0.0.1",
                20_001,
                List.of(0),
                new Membership(generation, 2, 2, 1, finishing, List.of(peer)));
    }

    @Test
    void neverGoesBackEvenAfterARestartOfTheAgent() throws IOException {
        gangs.set(FIRST, replaced(3, true));
        changeTo(replaced(2, false));
        gangs = new GangFile(directory);
        changeTo(replaced(3, false));

        assertThat(worker.gang())
                .content()
                .endsWith(
                        """
                        "generation":3,"minWorkers":2,"group":1,"finishing":true,\
                        "peers":[{"member":0,"rank":0,"address":"10.0.0.1","port":20001,"replaces":-1}]}
                        """);
    }
}
