package io.stoker.agent.os;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Reads what lies in a process's memory, with a timeout. The read blocks while the process hangs
/// on a mapped file, and that must not hold up the stops of other jobs. Safe for any thread.
public final class ProcessMemory {
    private static final long TIMEOUT_MILLIS = 2_000;

    /// Reads that have timed out, so that a process costs one thread and one wait.
    private final Map<Long, BlockingCall<?>> hung = new ConcurrentHashMap<>();

    /// {@return a process's variables; none when it is gone or does not answer}
    public SortedMap<String, String> environment(long pid) {
        return read(pid, () -> ProcessStat.environment(pid)).orElseGet(TreeMap::new);
    }

    /// {@return a process's arguments; none when it is gone or does not answer}
    public List<String> arguments(long pid) {
        return read(pid, () -> ProcessStat.arguments(pid)).orElse(List.of());
    }

    /// {@return the same as one short line}
    public String command(long pid) {
        return read(pid, () -> ProcessStat.command(pid)).orElse("");
    }

    <T> Optional<T> read(long pid, Supplier<T> reader) {
        hung.values().removeIf(BlockingCall::isDone);
        if (hung.containsKey(pid)) {
            return Optional.empty();
        }
        var call = new BlockingCall<>(reader);
        Optional<T> result = call.await(TIMEOUT_MILLIS);
        if (result.isEmpty()) {
            hung.put(pid, call);
        }
        return result;
    }
}
