package io.stoker.bench.recovery;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// A real job of two shell workers that finish each step together. They exchange their step numbers
/// through a directory, follow the membership, and save checkpoints. They end with the benchmark.
final class SteppingGang implements AutoCloseable {

    static final int WORKERS = 2;

    private static final long PATIENCE_SECONDS = 120;
    private static final long LOOK_MILLIS = 2;

    private static final String SCRIPT =
            """
            dir=${0%/*} seconds=$1 every=$2 least=$3 bench=$4 step=0 seen= joined=
            [ -z "$STOKER_RESUME_FROM" ] || read -r step < "$STOKER_RESUME_FROM"
            echo "$$ $STOKER_NODE" > "$dir/rank-$STOKER_RANK"
            IFS=,
            look() {
              [ -d "$dir" ] && [ -d "/proc/$bench" ] || exit 0
              read -r gang < "$STOKER_GANG_FILE"
              rest=${gang#*'"generation":'}; view=$STOKER_EPOCH.${rest%%[!0-9]*}
              rest=${gang#*'"member":'}; me=${rest%%[!0-9]*}
              rest=${gang#*'"members":['}; members=${rest%%]*}
            }
            while look; do
              [ "$view" = "$seen" ] || { seen=$view; round=0; }
              set -- $members
              [ $# -ge "$least" ] || { sleep 0.005; continue; }
              sleep "$seconds"
              round=$((round + 1))
              echo "$step" > "$dir/$view.$round.$me"
              for member; do
                until [ -s "$dir/$view.$round.$member" ]; do
                  sleep 0.005
                  look
                  [ "$view" = "$seen" ] || continue 3
                done
                read -r other < "$dir/$view.$round.$member"
                [ "$other" -le "$step" ] || step=$other
              done
              step=$((step + 1))
              echo "$STOKER_EPOCH $view $step" >> "$dir/steps"
              [ -n "$joined" ] || { joined=yes; stoker-notify joined; }
              if [ $((step % every)) -eq 0 ]; then
                file=$STOKER_CHECKPOINT_DIR/step-$step-$me
                echo "$step" > "$file"
                stoker-notify checkpoint --step "$step" --path "$file"
              fi
            done
            """;

    /// A finished step.
    ///
    /// @param view names the attempt and the generation of its membership
    record Step(long epoch, String view, long number) {}

    record Worker(long pid, String node) {}

    private final Path folder;
    private final LiveCluster cluster;
    private final long jobId;

    /// @param scope its `retries.scope`
    /// @param minWorkers below [#WORKERS] for an elastic gang
    SteppingGang(LiveCluster cluster, String scope, int minWorkers, int stepMillis, int saveEvery)
            throws IOException {
        this.cluster = cluster;
        this.folder = Files.createTempDirectory(cluster.folder(), "gang-");
        Path script = Files.writeString(folder.resolve("step.sh"), SCRIPT);
        Files.createFile(folder.resolve("steps"));
        Map<String, Object> job =
                new TreeMap<>(Map.of("name", "steps", "workers", WORKERS, "gpus", 1));
        job.put(
                "run",
                List.of(
                        "sh",
                        script.toString(),
                        Double.toString(stepMillis / 1_000.0),
                        Integer.toString(saveEvery),
                        Integer.toString(minWorkers),
                        Long.toString(ProcessHandle.current().pid())));
        job.put("retries", Map.of("max", 1, "scope", scope));
        if (minWorkers < WORKERS) {
            job.put("elastic", Map.of("min", minWorkers, "max", WORKERS));
        }
        try (HttpLink link = cluster.connect()) {
            String body = new ObjectMapper().writeValueAsString(job);
            this.jobId =
                    LiveCluster.json(link.post("/api/v1/jobs", body)).at("/metadata/id").asLong();
        }
    }

    Worker worker(int rank) throws IOException {
        String[] words = Files.readString(folder.resolve("rank-" + rank)).strip().split(" ", 2);
        return new Worker(Long.parseLong(words[0]), words[1]);
    }

    List<Step> steps() throws IOException {
        String text = Files.readString(folder.resolve("steps"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", 3))
                .map(words ->
                        new Step(Long.parseLong(words[0]), words[1], Long.parseLong(words[2])))
                .toList();
    }

    /// {@return the first such step, once it is finished}
    Step await(String what, Predicate<Step> wanted) throws IOException, InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (System.nanoTime() < until) {
            for (Step step : steps()) {
                if (wanted.test(step)) {
                    return step;
                }
            }
            Thread.sleep(LOOK_MILLIS);
        }
        throw new IOException(
                "job %d: expected %s within %d s".formatted(jobId, what, PATIENCE_SECONDS));
    }

    @Override
    public void close() throws IOException {
        try (HttpLink link = cluster.connect()) {
            LiveCluster.json(link.post("/api/v1/jobs/" + jobId + "/cancel", "{}"));
        }
    }
}
