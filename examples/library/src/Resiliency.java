import io.stoker.embedded.Cluster;
import java.nio.file.Path;
import java.util.Map;

/// Trains ResNet-50 on 1,024 of 100,000 simulated GPUs, with fault tolerance.
public final class Resiliency {
    private Resiliency() {}

    public static void main(String[] arguments) throws Exception {
        try (Cluster cluster = Cluster.open(Path.of("fleet-100k.yaml"))) {
            cluster.startMonitoring();
            cluster.enableFaultTolerance();
            long job =
                    cluster.submit(
                            Map.of("model", "resnet50", "dataset", "imagenet", "gpus", 1024));
            System.out.println(cluster.monitor(job));
        }
    }
}
