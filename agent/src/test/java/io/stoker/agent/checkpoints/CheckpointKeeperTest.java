package io.stoker.agent.checkpoints;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.stoker.agent.container.Engine;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.protocol.proto.CheckpointPlaces;
import io.stoker.protocol.proto.CheckpointsKept;
import io.stoker.protocol.proto.KeptCheckpoint;
import io.stoker.protocol.proto.Registered;
import io.stoker.protocol.proto.StartWorker;
import io.stoker.protocol.proto.ToAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a node says that it keeps.
class CheckpointKeeperTest {
    private static final WorkerKey WORKER = new WorkerKey(7, 1, 0);

    @TempDir Path directory;

    private BlockingQueue<CheckpointsKept> told = new LinkedBlockingQueue<>();
    private Path own;
    private CheckpointKeeper keeper;

    @BeforeEach
    void registerANodeWhoseJobsRunAsAnotherUser() throws IOException {
        Directories directories = Directories.below(directory, "");
        own = Files.createDirectories(directories.checkpoints().resolve("7"));
        keeper =
                new CheckpointKeeper(
                        new CheckpointKeeper.Settings(
                                directory,
                                directories,
                                "127.0.0.1",
                                0,
                                () -> true,
                                Optional.empty()),
                        told::add);
        Registered registered = Registered.newBuilder().setPeerSecret("known").build();
        keeper.heard(ToAgent.newBuilder().setRegistered(registered).build(), Set.of());
    }

    @AfterEach
    void close() {
        keeper.close();
    }

    private void save(long step, Path file) {
        keeper.saved(
                WORKER,
                new CheckpointReport(
                        CheckpointReport.Outcome.SAVED, step, file.toString(), 7, 0, 0, 1, ""));
    }

    private CheckpointsKept await(Predicate<CheckpointsKept> wanted) throws InterruptedException {
        while (true) {
            CheckpointsKept now = told.poll(30, TimeUnit.SECONDS);
            assertThat(now).isNotNull();
            if (wanted.test(now)) {
                return now;
            }
        }
    }

    private KeptCheckpoint firstKept() throws InterruptedException {
        return await(now -> now.getKeptCount() > 0 && !now.getKept(0).getId().isEmpty()).getKept(0);
    }

    /// A job may put a link in the place of a file that it named, before the agent reads it.
    @Test
    void keepsNothingThatAJobMayNotRead() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "secrets");

        save(5, Files.createSymbolicLink(own.resolve("swapped"), secret));
        // Of the same series, so it is looked at after the other.
        save(6, Files.writeString(own.resolve("honest"), "weights"));

        assertThat(firstKept().getStep()).isEqualTo(6);
    }

    @Test
    void tellsTheWorkersLogOfACheckpointThatIsNotKept() throws Exception {
        var worker = WorkerDirectory.of(directory.resolve("workers"), WORKER);
        Files.createDirectories(worker.path());

        save(5, own.resolve("deleted"));
        save(6, Files.writeString(own.resolve("model"), "weights"));

        assertThat(firstKept().getStep()).isEqualTo(6);
        assertThat(Files.readAllLines(worker.log()))
                .singleElement()
                .asString()
                .startsWith("stoker: the checkpoint deleted is not kept");
    }

    @Test
    void keepsNoFileOfAnotherUserThatLiesInAPlaceOfTheJobs() throws Exception {
        assumeTrue(Engine.root(), "only root gives files away");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        Files.setAttribute(own, "unix:uid", 65_534);
        Path honest = Files.writeString(own.resolve("honest"), "weights");

        save(5, Files.writeString(own.resolve("roots"), "secrets"));
        save(6, Files.setAttribute(honest, "unix:uid", 65_534));

        assertThat(firstKept().getStep()).isEqualTo(6);
    }

    /// A job would be sent here again and again to go on from it.
    @Test
    void doesNotOfferACheckpointAgainThatNobodyCanGiveBack() throws Exception {
        Path file = Files.writeString(own.resolve("model"), "weights");
        save(5, file);
        KeptCheckpoint kept = firstKept();
        Files.delete(file);
        Trees.delete(directory.resolve("checkpoint-store/7"));

        CheckpointPlaces nowhereElse = CheckpointPlaces.newBuilder().setCheckpoint(kept).build();
        StartWorker start =
                StartWorker.newBuilder().setJobId(7).setEpoch(2).addResume(nowhereElse).build();
        keeper.heard(ToAgent.newBuilder().setStart(start).build(), Set.of());

        assertThat(keeper.resumed(7, 2)).failsWithin(30, TimeUnit.SECONDS);
        assertThat(await(now -> now.getKeptCount() == 0).getKeptList()).isEmpty();
    }

    @Test
    void showsALeadersSignatureAlsoAfterItWasStartedAgain() throws Exception {
        save(5, Files.writeString(own.resolve("model"), "weights"));
        KeptCheckpoint signed =
                firstKept().toBuilder().setSignature(ByteString.copyFromUtf8("leader")).build();
        var here = CheckpointPlaces.newBuilder().setCheckpoint(signed);
        keeper.heard(ToAgent.newBuilder().setCopyCheckpoint(here).build(), Set.of());
        await(now -> now.getKeptList().equals(List.of(signed)));

        keeper.close();
        told = new LinkedBlockingQueue<>();
        registerANodeWhoseJobsRunAsAnotherUser();

        assertThat(firstKept()).isEqualTo(signed);
    }
}
