package io.stoker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.control.Fleet;
import io.stoker.control.Outcome;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.image.JobImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.worker.Order;
import io.stoker.protocol.net.FreePorts;
import io.stoker.raft.JournalReplay;
import io.stoker.raft.api.JournalConfig;
import io.stoker.server.history.History;
import io.stoker.server.history.HistoryConfig;
import io.stoker.server.shell.ShellConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A controller over a real journal on disk.
class ControllerProcessTest {

    @TempDir Path directory;

    @Test
    void forgetsNothingAcrossARestart() throws Exception {
        long id;
        String digestBefore;
        int raftPort = FreePorts.next();
        try (var controller = start(raftPort)) {
            var ordered = jobsAtFirstOrder(controller);
            ask(controller, at -> new Command.RegisterNode(at, node("n1"), "boot-1", List.of()));
            id =
                    ask(
                            controller,
                            at ->
                                    new Command.SubmitJob(
                                            at, JobSpec.named("first"), Optional.empty()));
            ask(
                    controller,
                    at -> new Command.SubmitJob(at, JobSpec.named("second"), Optional.empty()));
            long epoch = ordered.get(10, TimeUnit.SECONDS).getFirst().attempts().getLast().epoch();
            ask(controller, at -> new Command.ReportWorkerStarted(at, id, epoch, 0));
            digestBefore = controller.shell().image().get().jobs().toString();
        }

        try (var controller = start(raftPort)) {
            var image = controller.shell().image().get();
            assertThat(image.jobs().toString()).isEqualTo(digestBefore);
            assertThat(controller.shell().views().eventsAfter(0, 100))
                    .filteredOn(one -> one.event() instanceof Event.JobSubmitted)
                    .hasSize(2);
            assertThat(controller.shell().views().job(id).orElseThrow().state())
                    .isEqualTo(JobState.RUNNING);
            long epoch = image.jobs().getFirst().attempts().getLast().epoch();
            ask(
                    controller,
                    at -> new Command.ReportWorkerExited(at, id, epoch, 0, WorkerExit.SUCCESS));
            assertThat(controller.shell().views().job(id).orElseThrow().state())
                    .isEqualTo(JobState.COMPLETED);
            assertThat(controller.shell().checkInvariants().get()).isEmpty();
        }
    }

    /// The token of a worker is accepted only while the views show its attempt.
    @Test
    void showsAnAttemptBeforeItsWorkerIsOrderedToStart() throws Exception {
        try (var controller = start(FreePorts.next())) {
            var ordered = jobsAtFirstOrder(controller);
            ask(controller, at -> new Command.RegisterNode(at, node("n1"), "boot-1", List.of()));
            ask(
                    controller,
                    at -> new Command.SubmitJob(at, JobSpec.named("first"), Optional.empty()));

            assertThat(ordered.get(10, TimeUnit.SECONDS).getFirst().attempts()).hasSize(1);
        }
    }

    @Test
    void startsFromASnapshotAsFromTheWholeJournal() throws Exception {
        int raftPort = FreePorts.next();
        try (var controller = start(raftPort)) {
            for (int i = 0; i < 50; i++) {
                ask(
                        controller,
                        at -> new Command.SubmitJob(at, JobSpec.named("job"), Optional.empty()));
            }
            controller.journal().snapshot().get(10, TimeUnit.SECONDS);
            ask(
                    controller,
                    at -> new Command.SubmitJob(at, JobSpec.named("after"), Optional.empty()));
        }

        try (var controller = start(raftPort)) {
            assertThat(controller.shell().views().jobs()).hasSize(51);
            assertThat(controller.shell().views().job(51).orElseThrow().spec().name())
                    .isEqualTo("after");
        }
    }

    @Test
    void leavesTheJournalBeforeItWaitsForABusyBrainAndStillStoresItsState() throws Exception {
        int raftPort = FreePorts.next();
        var controller = start(raftPort);
        ask(controller, at -> new Command.SubmitJob(at, JobSpec.named("job"), Optional.empty()));
        var busy = new CompletableFuture<Void>();
        controller.shell().read(_ -> busy.join());

        Thread stop = Thread.ofPlatform().start(controller::close);
        try {
            TestWaits.await()
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(
                            () -> FreePorts.probe(new InetSocketAddress("127.0.0.1", raftPort)));
        } finally {
            busy.complete(null);
            stop.join();
        }

        assertThat(JournalReplay.of(directory, (_, _, _) -> {}).compared())
                .extracting(JournalReplay.Compared::what)
                .containsExactly("stop", "snapshot");
    }

    /// No snapshot has a removed node, so the history learns of it only from the commands.
    @Test
    void aRestartDuringAnOutageOfTheHistoryLosesNothing(@TempDir Path data) throws Exception {
        var history = HistoryConfig.of("", data, Long.MAX_VALUE / 2);
        Path obstacle = Files.createDirectories(history.directory().resolve("history.db"));
        var config =
                new ControllerProcess.Config(
                        JournalConfig.single(directory, "127.0.0.1", FreePorts.next())
                                .withLimits(new JournalConfig.Limits(100, 1 << 20, 1 << 20)),
                        new InetSocketAddress("127.0.0.1", FreePorts.next()),
                        ShellConfig.DEFAULT.withHistory(Optional.of(history)),
                        1_000);
        int node;
        try (var controller = ControllerProcess.start(config)) {
            controller.shell().upToDate().get(10, TimeUnit.SECONDS);
            node =
                    (int)
                            ask(
                                    controller,
                                    at ->
                                            new Command.RegisterNode(
                                                    at, node("n1"), "boot-1", List.of()));
            ask(controller, at -> new Command.DrainNode(at, node, "ada", "repair"));
            ask(controller, at -> new Command.RemoveNode(at, node, "ada"));
            for (int i = 0; i < 30; i++) {
                ask(
                        controller,
                        at -> new Command.SubmitJob(at, JobSpec.named("job"), Optional.empty()));
            }
            // The snapshot that is due has waited for the database as well.
            History away = controller.shell().history().orElseThrow();
            assertThat(away.stored(controller.shell().image().get()).get()).isFalse();
            assertThat(away.stored(controller.shell().image().get()).get()).isFalse();
        }
        Files.delete(obstacle);

        try (var controller = ControllerProcess.start(config)) {
            History back = controller.shell().history().orElseThrow();
            TestWaits.await().until(() -> back.stored(controller.shell().image().get()).get());
            assertThat(back.reader().removedNode(node)).contains("n1");
        }
    }

    @Test
    void saysWhichSettingMovesAPortThatIsTaken() throws Exception {
        try (var taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
            var config =
                    new ControllerProcess.Config(
                            JournalConfig.single(directory, "127.0.0.1", FreePorts.next()),
                            new InetSocketAddress("127.0.0.1", taken.getLocalPort()),
                            ShellConfig.DEFAULT,
                            1_000);

            assertThatThrownBy(() -> ControllerProcess.start(config))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("--agents HOST:PORT");
        }
    }

    private ControllerProcess start(int raftPort) throws Exception {
        var controller =
                ControllerProcess.start(
                        new ControllerProcess.Config(
                                JournalConfig.single(directory, "127.0.0.1", raftPort),
                                new InetSocketAddress("127.0.0.1", FreePorts.next()),
                                ShellConfig.DEFAULT,
                                1_000));
        controller.shell().upToDate().get(10, TimeUnit.SECONDS);
        return controller;
    }

    private static CompletableFuture<List<JobImage>> jobsAtFirstOrder(
            ControllerProcess controller) {
        var jobs = new CompletableFuture<List<JobImage>>();
        controller
                .shell()
                .attach(
                        new Fleet() {
                            @Override
                            public boolean owns(int nodeId) {
                                return true;
                            }

                            @Override
                            public void carryOut(Order order) {
                                jobs.complete(List.copyOf(controller.shell().views().jobs()));
                            }

                            @Override
                            public void close() {}
                        });
        return jobs;
    }

    private static long ask(
            ControllerProcess controller, java.util.function.LongFunction<Command> command)
            throws Exception {
        Outcome outcome = controller.shell().propose(command).get(10, TimeUnit.SECONDS);
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done) outcome).subject();
    }

    private static NodeSpec node(String name) {
        return NodeSpec.simulated(name, 1, "H100").withRealm(Realm.REAL);
    }
}
