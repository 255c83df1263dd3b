import io.stoker.embedded.Cluster;
import io.stoker.embedded.JobReport;
import java.nio.file.Path;
import java.util.Map;

/// Finds the fewest GPUs that train a model within a day, failures included.
public final class Optimisation {
    private Optimisation() {}

    public static void main(String[] arguments) throws Exception {
        for (int gpus = 512; gpus <= 16_384; gpus *= 2) {
            try (Cluster cluster = Cluster.open(Path.of("fleet-100k.yaml"))) {
                cluster.enableFaultTolerance();
                Map<String, ?> job = Map.of("model", "llama-70b", "dataset", "c4", "gpus", gpus);
                JobReport report = cluster.monitor(cluster.submit(job));
                System.out.println(gpus + " GPUs: " + report);
                if (report.seconds() <= 24 * 3_600) {
                    System.out.println("choose " + gpus + " GPUs");
                    return;
                }
            }
        }
    }
}
