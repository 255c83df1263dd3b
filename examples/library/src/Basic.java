import io.stoker.embedded.Cluster;
import java.nio.file.Path;
import java.util.Map;

/// Trains a large model on a simulated fleet, and a small one on this machine.
public final class Basic {
    private Basic() {}

    public static void main(String[] arguments) throws Exception {
        try (Cluster cluster = Cluster.open(Path.of("fleet-100k.yaml"))) {
            cluster.startMonitoring();
            cluster.enableFaultTolerance();
            long job = cluster.submit(Map.of("model", "llama-70b", "dataset", "c4", "gpus", 1024));
            System.out.println(cluster.monitor(job));
        }
        try (Cluster cluster = Cluster.open(Path.of("this-machine.yaml"))) {
            cluster.startMonitoring();
            System.out.println(cluster.monitor(cluster.submit("{model: small-cnn, gpus: 1}")));
        }
    }
}
