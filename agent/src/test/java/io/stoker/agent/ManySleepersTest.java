package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.protocol.proto.FromAgent;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it counts all threads of the JVM")
class ManySleepersTest {
    private static final int SLEEPERS = 5_000;

    @Test
    void runsThousandsOfSleepersWithoutAThreadForEach(@TempDir Path directory) throws Exception {
        try (FakeController controller = new FakeController(60_000, 100)) {
            ManagedChannel channel = controller.channel();
            Agent agent =
                    Agent.start(AgentConfig.of("node-1", directory).withVirtualGpus(4), channel);
            try {
                controller.awaitRegistration(1);
                int threads = Thread.activeCount();
                JobSpec spec = JobSpec.named("inside").withWorkload(Workload.sleep(50));

                for (int job = 1; job <= SLEEPERS; job++) {
                    controller.start(job, 1, 0, spec);
                }
                int busy = Thread.activeCount();
                TestWaits.await().until(() -> exits(controller), exited -> exited == SLEEPERS);

                assertThat(busy - threads).isLessThan(20);
            } finally {
                agent.closeAndStopWorkers(0);
                channel.shutdownNow();
            }
        }
    }

    private static long exits(FakeController controller) {
        return controller.said().stream()
                .filter(FromAgent::hasExited)
                .map(said -> said.getExited().getJobId())
                .distinct()
                .count();
    }
}
