package io.stoker.chaos.edge;

import io.stoker.chaos.Trial;
import io.stoker.chaos.Verdict;
import io.stoker.chaos.World;
import io.stoker.chaos.feature.FeatureTrial;
import io.stoker.chaos.script.ScriptDraw;
import io.stoker.model.edge.Sha256;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/// Runs the fault trial and the feature trial of many seeds, each in one thread.
public final class Campaign {

    /// Hears how far it is, from any thread.
    public interface Listener {

        /// A trial ended.
        void ended(long seed, Verdict verdict);

        /// {@return whether somebody wants an end}
        boolean endsNow();
    }

    private Campaign() {}

    /// What one thread did.
    private record Part(SortedMap<Long, Verdict> verdicts, long cpuNanos) {}

    /// Runs the seeds from `first` to `last`.
    public static Tally run(long first, long last, int threads, Listener listener) {
        AtomicLong next = new AtomicLong(first);
        List<Future<Part>> parts = new ArrayList<>();
        SortedMap<Long, Verdict> verdicts = new TreeMap<>();
        long cpuNanos = 0;
        try (ExecutorService workers =
                Executors.newFixedThreadPool(
                        threads, Thread.ofPlatform().daemon().name("chaos-", 0).factory())) {
            for (int i = 0; i < threads; i++) {
                parts.add(workers.submit(() -> part(next, last, listener)));
            }
            for (Future<Part> part : parts) {
                verdicts.putAll(part.get().verdicts());
                cpuNanos += part.get().cpuNanos();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException broken) {
            throw new IllegalStateException("a trial could not be run", broken.getCause());
        }
        SortedMap<Long, Verdict> violations = new TreeMap<>();
        SortedSet<String> commands = new TreeSet<>();
        verdicts.forEach((seed, verdict) -> {
            commands.addAll(verdict.commands());
            if (verdict.violation().isPresent()) {
                violations.put(seed, verdict);
            }
        });
        return new Tally(
                verdicts.size(),
                (long) verdicts.size() * Trial.STEPS,
                violations,
                commands,
                cpuNanos / 1e9,
                digest(verdicts),
                verdicts.size() < last - first + 1);
    }

    private static Part part(AtomicLong next, long last, Listener listener) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long began = threads.getCurrentThreadCpuTime();
        SortedMap<Long, Verdict> verdicts = new TreeMap<>();
        for (long seed = next.getAndIncrement();
                seed <= last && !listener.endsNow();
                seed = next.getAndIncrement()) {
            Verdict verdict =
                    World.run(Trial.of(seed))
                            .and(Scripts.run(ScriptDraw.of(seed), FeatureTrial.Trace.NONE));
            verdicts.put(seed, verdict);
            listener.ended(seed, verdict);
        }
        return new Part(verdicts, threads.getCurrentThreadCpuTime() - began);
    }

    private static String digest(SortedMap<Long, Verdict> verdicts) {
        MessageDigest digest = Sha256.newDigest();
        verdicts.forEach((seed, verdict) -> {
            String line = seed + " " + verdict + "\n";
            digest.update(line.getBytes(StandardCharsets.UTF_8));
        });
        return HexFormat.of().formatHex(digest.digest());
    }
}
