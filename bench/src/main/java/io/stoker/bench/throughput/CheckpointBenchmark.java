package io.stoker.bench.throughput;

import io.stoker.agent.os.Trees;
import io.stoker.agent.store.CheckpointStore;
import io.stoker.agent.store.Origin;
import io.stoker.agent.store.Retention;
import io.stoker.agent.store.StoreSettings;
import io.stoker.agent.store.Taken;
import io.stoker.bench.harness.BenchResult;
import io.stoker.bench.harness.Benchmark;
import io.stoker.bench.harness.Parameters;
import io.stoker.bench.harness.Sizes;
import io.stoker.bench.rig.LiveCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Saves a made-up model again and again as it changes, and compares with `cp` and `zstd` on the
/// same files. Everybody's bytes are forced to the disk before the clock stops.
public final class CheckpointBenchmark implements Benchmark {

    private static final long MIB = 1 << 20;

    @Override
    public String name() {
        return "checkpoint";
    }

    @Override
    public String summary() {
        return "bytes and seconds to keep the checkpoints of a model that changes a little, wholly, or not";
    }

    @Override
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        defaults.put("mib", "512");
        defaults.put("rounds", "3");
        defaults.put("lanes", "2");
        defaults.put("directory", "");
        return defaults;
    }

    private record Sample(String what, double writtenMib, double seconds, double cpuSeconds) {}

    @Override
    public BenchResult run(Parameters parameters) throws IOException, InterruptedException {
        String where = parameters.text("directory");
        Path folder =
                where.isEmpty()
                        ? Files.createTempDirectory("stoker-bench-")
                        : Files.createTempDirectory(Path.of(where), "stoker-bench-");
        try {
            List<Sample> samples = new ArrayList<>();
            for (int round = 0; round <= parameters.whole("rounds"); round++) {
                Path files = Files.createDirectory(folder.resolve("round-" + round));
                List<Sample> measured = round(files, parameters);
                // The first round warms the compiler up.
                if (round > 0) {
                    samples.addAll(measured);
                }
                Trees.delete(files);
            }
            return result(parameters, samples);
        } finally {
            Trees.delete(folder);
        }
    }

    /// Saves the model as it is now, and measures the store.
    private interface Series {
        void save(String what, int headerBytes) throws IOException;
    }

    /// In a virtual machine `cp` is several times faster into page cache that was just freed, so
    /// the second copy often wins.
    private static Sample fastestCopy(Path files) throws IOException, InterruptedException {
        String command = "cp first copy && sync copy";
        Sample cold = program("cp", files, command, "copy");
        Sample warm = program("cp", files, command, "copy");
        return cold.seconds() < warm.seconds() ? cold : warm;
    }

    private static List<Sample> round(Path files, Parameters parameters)
            throws IOException, InterruptedException {
        StoreSettings settings =
                StoreSettings.DEFAULT
                        .withLanes(parameters.whole("lanes"))
                        .withRetention(new Retention(9, 0, Long.MAX_VALUE));
        CheckpointStore store =
                CheckpointStore.open(
                        files.resolve("store"), settings, Thread::new, InstantSource.system());
        ChangingModel model = new ChangingModel(parameters.whole("mib"));
        List<Sample> samples = new ArrayList<>();
        Path first = model.write(files.resolve("first"), 0);
        samples.add(fastestCopy(files));
        samples.add(
                program("zstd -1", files, "zstd -q -1 first -o packed && sync packed", "packed"));
        Taken full = take(store, first, "first", samples);
        Series later =
                (what, headerBytes) -> {
                    Path file = model.write(files.resolve("step-" + samples.size()), headerBytes);
                    take(store, file, what, samples);
                    Files.delete(file);
                };
        later.save("unchanged", 0);
        model.trainLayers(5);
        later.save("5 % in layers", 0);
        model.trainRows(1);
        later.save("1 % in rows", 0);
        model.trainAll(ChangingModel.Format.FP32);
        later.save("everything", 0);
        model.trainAll(ChangingModel.Format.BF16_AS_FP32);
        later.save("everything, bf16 as fp32", 0);
        model.trainAll(ChangingModel.Format.BF16);
        later.save("everything, bf16", 0);
        model.trainRows(1);
        later.save("then 1 % in rows, moved", 24);
        double cpu = LiveCluster.ownCpuSeconds();
        long start = System.nanoTime();
        Path back =
                store.restore(
                        List.of(full.kept().id()), Files.createDirectory(files.resolve("back")));
        double seconds = (System.nanoTime() - start) / 1e9;
        samples.add(new Sample("restore", 0, seconds, LiveCluster.ownCpuSeconds() - cpu));
        if (Files.mismatch(back, first) >= 0) {
            throw new IllegalStateException("the restored checkpoint differs");
        }
        return samples;
    }

    private static Taken take(CheckpointStore store, Path file, String what, List<Sample> samples)
            throws IOException {
        double cpu = LiveCluster.ownCpuSeconds();
        long start = System.nanoTime();
        Taken taken =
                store.take(
                        Origin.whole(1, 1, 0, samples.size()),
                        file,
                        String.valueOf(file.getFileName()));
        double seconds = (System.nanoTime() - start) / 1e9;
        samples.add(
                new Sample(
                        what,
                        taken.writtenBytes() / (double) MIB,
                        seconds,
                        LiveCluster.ownCpuSeconds() - cpu));
        return taken;
    }

    /// Runs a program of the machine; `times` tells the CPU time of it and its like.
    private static Sample program(String what, Path files, String command, String made)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        Process shell =
                new ProcessBuilder("env", "LC_ALL=C", "bash", "-c", command + " && times")
                        .directory(files.toFile())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (shell.waitFor() != 0) {
            throw new IOException("%s: %s".formatted(command, said.strip()));
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        Path file = files.resolve(made);
        double written = Files.size(file) / (double) MIB;
        Files.delete(file);
        return new Sample(what, written, seconds, cpuSeconds(said));
    }

    /// Reads the second line of `times`: user and system time of children, such as `0m1.234s`.
    private static double cpuSeconds(String times) {
        double seconds = 0;
        for (String time : times.strip().lines().toList().getLast().split(" ")) {
            int minutes = time.indexOf('m');
            seconds +=
                    60 * Double.parseDouble(time.substring(0, minutes))
                            + Double.parseDouble(time.substring(minutes + 1, time.length() - 1));
        }
        return seconds;
    }

    private BenchResult result(Parameters parameters, List<Sample> samples) {
        double mib = parameters.whole("mib");
        List<Map<String, Object>> rows = new ArrayList<>();
        double rate = 0;
        double copySeconds =
                Sizes.median(
                        samples.stream()
                                .filter(sample -> sample.what().equals("cp"))
                                .map(Sample::seconds)
                                .toList());
        for (String what : samples.stream().map(Sample::what).distinct().toList()) {
            List<Sample> alike =
                    samples.stream().filter(sample -> sample.what().equals(what)).toList();
            double cpu = Sizes.median(alike.stream().map(Sample::cpuSeconds).toList());
            double seconds = Sizes.median(alike.stream().map(Sample::seconds).toList());
            double written = Sizes.median(alike.stream().map(Sample::writtenMib).toList());
            if (what.equals("first")) {
                rate = mib / cpu;
            }
            rows.add(
                    BenchResult.row(
                            "what",
                            what,
                            "writtenMib",
                            written,
                            "writtenRatio",
                            written / mib,
                            "mibPerSecond",
                            mib / seconds,
                            "ofCpRatio",
                            copySeconds / seconds,
                            "mibPerCpuSecond",
                            cpu == 0 ? 0.0 : mib / cpu));
        }
        return result(
                parameters,
                rate,
                samples.stream().mapToDouble(Sample::seconds).sum(),
                samples.stream().mapToDouble(Sample::cpuSeconds).sum(),
                rows);
    }
}
