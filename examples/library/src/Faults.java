import io.stoker.embedded.Cluster;
import java.nio.file.Path;
import java.time.Duration;

/// Fails a node under the same job: without fault tolerance, with a restart from its checkpoint,
/// and with a replacement of the one worker.
public final class Faults {
    private Faults() {}

    public static void main(String[] arguments) throws Exception {
        run("without", false, "gang");
        run("restart", true, "gang");
        run("replace", true, "worker");
    }

    private static void run(String name, boolean tolerant, String scope) throws Exception {
        try (Cluster cluster = Cluster.open(Path.of("lab-64.yaml"))) {
            if (tolerant) {
                cluster.enableFaultTolerance();
            }
            long job =
                    cluster.submit(
                            "{model: my-13b, dataset: my-corpus, gpus: 32, retries: {scope: %s}}"
                                    .formatted(scope));
            cluster.advance(Duration.ofHours(8));
            cluster.failNodeOf(job, Duration.ofHours(2));
            System.out.println(name + ": " + cluster.monitor(job));
        }
    }
}
