import io.stoker.embedded.Cluster;
import java.nio.file.Path;
import java.time.Duration;

/// Fails a node under the same job, without and with fault tolerance.
public final class Faults {
    private Faults() {}

    public static void main(String[] arguments) throws Exception {
        for (boolean tolerant : new boolean[] {false, true}) {
            try (Cluster cluster = Cluster.open(Path.of("lab-64.yaml"))) {
                if (tolerant) {
                    cluster.enableFaultTolerance();
                }
                long job = cluster.submit("{model: my-13b, dataset: my-corpus, gpus: 32}");
                cluster.advance(Duration.ofHours(8));
                cluster.failNodeOf(job, Duration.ofHours(2));
                System.out.println((tolerant ? "with:    " : "without: ") + cluster.monitor(job));
            }
        }
    }
}
