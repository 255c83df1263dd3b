package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stoker.model.CheckpointRules;
import io.stoker.protocol.proto.CheckpointPlaces;
import io.stoker.protocol.proto.CheckpointsKept;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.JobsOver;
import io.stoker.protocol.proto.KeptCheckpoint;
import io.stoker.protocol.proto.ToAgent;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a real worker saves on one node is there where it goes on, on another.
class AgentKeepsCheckpointsTest {
    @TempDir Path directory;

    private Agent agent(String name, ManagedChannel channel) {
        AgentConfig config = AgentConfig.of(name, directory.resolve(name));
        return Agent.start(config.withVirtualGpus(1), channel);
    }

    private static CheckpointsKept kept(
            FakeController controller, String what, Predicate<KeptCheckpoint> wanted) {
        return controller
                .await(what, m -> m.getCheckpointsKept().getKeptList().stream().anyMatch(wanted))
                .getCheckpointsKept();
    }

    private static boolean isThere(KeptCheckpoint one) {
        return !one.getId().isEmpty();
    }

    private static CheckpointPlaces places(CheckpointsKept kept) {
        return CheckpointPlaces.newBuilder()
                .setCheckpoint(
                        kept.getKept(0).toBuilder().setSignature(ByteString.copyFromUtf8("leader")))
                .addEndpoints("127.0.0.1:1")
                .addEndpoints(kept.getEndpoint())
                .build();
    }

    @Test
    void anotherNodeGoesOnFromWhatThisOneSaved() {
        try (FakeController here = new FakeController(60_000, 100);
                FakeController there = new FakeController(60_000, 100)) {
            ManagedChannel toHere = here.channel();
            ManagedChannel toThere = there.channel();
            Agent first = agent("node-1", toHere);
            Agent second = agent("node-2", toThere);
            here.await("its endpoint", FromAgent::hasCheckpointsKept);
            String save =
                    """
                    mkdir -p "$STOKER_CHECKPOINT_DIR/run/5"
                    echo weights > "$STOKER_CHECKPOINT_DIR/run/5/model"
                    stoker-notify checkpoint --step 5 --path "$STOKER_CHECKPOINT_DIR/run/5"
                    """;
            here.start(7, 1, 0, AgentProcessTest.script(save));
            CheckpointsKept kept = kept(here, "a checkpoint", AgentKeepsCheckpointsTest::isThere);

            String goOn = "echo from $STOKER_RESUME_FROM; cat \"$STOKER_RESUME_FROM/model\"";
            there.start(
                    FakeController.order(
                                    7, 2, 0, AgentProcessTest.script(goOn), List.of("node-2"), 0, 0)
                            .setAttempt(2)
                            .addResume(places(kept))
                            .build());
            there.awaitExited(7, 2, 0);

            Path restored = directory.resolve("node-2/checkpoints/7/run/5");
            assertThat(there.log(7, 2, 0)).isEqualTo("from " + restored + "\nweights\n");
            assertThat(kept.getKept(0).getStep()).isEqualTo(5);
            assertThat(here.said())
                    .as("the controller waits for it once the job may go on elsewhere")
                    .filteredOn(m -> m.getCheckpointsKept().getKeptCount() > 0 || m.hasExited())
                    .first()
                    .matches(m -> !isThere(m.getCheckpointsKept().getKept(0)));
            second.close();
            first.close();
            toHere.shutdownNow();
            toThere.shutdownNow();
        }
    }

    @Test
    void leavesToASharedFileSystemWhatIsSavedThere() {
        try (FakeController controller = new FakeController(60_000, 100)) {
            ManagedChannel channel = controller.channel();
            Agent agent = agent("node-1", channel);
            controller.await("its endpoint", FromAgent::hasCheckpointsKept);
            String save =
                    """
                    echo 1 > "$STOKER_CHECKPOINT_DIR/model"
                    stoker-notify checkpoint --step 5 --path "$STOKER_CHECKPOINT_DIR/model"
                    """;
            String shared = directory.resolve("shared").toString();
            CheckpointRules rules =
                    CheckpointRules.NONE.withPath(shared + "/${STOKER_JOB_NAME}-${STOKER_JOB_ID}");
            controller.start(7, 1, 0, AgentProcessTest.script(save).withCheckpoint(rules));
            FromAgent saved = controller.await("a checkpoint", FromAgent::hasCheckpoint);
            controller.awaitExited(7, 1, 0);
            agent.close();
            channel.shutdownNow();

            assertThat(saved.getCheckpoint().getReport().getPath())
                    .isEqualTo(shared + "/test-7/model");
            assertThat(controller.said()).allMatch(m -> m.getCheckpointsKept().getKeptCount() == 0);
        }
    }

    @Test
    void keepsACopyUntilTheJobIsOver() {
        try (FakeController here = new FakeController(60_000, 100);
                FakeController there = new FakeController(60_000, 100)) {
            ManagedChannel toHere = here.channel();
            ManagedChannel toThere = there.channel();
            Agent first = agent("node-1", toHere);
            Agent second = agent("node-2", toThere);
            here.await("its endpoint", FromAgent::hasCheckpointsKept);
            there.await("its endpoint", FromAgent::hasCheckpointsKept);
            String save = "echo 1 > model; stoker-notify checkpoint --step 5 --path \"$PWD/model\"";
            here.start(7, 1, 0, AgentProcessTest.script(save));
            CheckpointsKept kept = kept(here, "a checkpoint", AgentKeepsCheckpointsTest::isThere);

            there.send(ToAgent.newBuilder().setCopyCheckpoint(places(kept)).build());
            CheckpointsKept copy =
                    kept(there, "a signed copy", one -> !one.getSignature().isEmpty());
            there.forget();
            there.send(
                    ToAgent.newBuilder().setJobsOver(JobsOver.newBuilder().addJobIds(7)).build());

            assertThat(copy.getKept(0)).isEqualTo(places(kept).getCheckpoint());
            there.await(
                    "nothing left",
                    m -> m.hasCheckpointsKept() && m.getCheckpointsKept().getKeptCount() == 0);
            second.close();
            first.close();
            toHere.shutdownNow();
            toThere.shutdownNow();
        }
    }
}
