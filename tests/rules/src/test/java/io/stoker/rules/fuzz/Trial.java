package io.stoker.rules.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/// Gives one reader many damaged inputs and keeps what it did wrong.
///
/// @param name of the reader
/// @param text whether inputs are text
/// @param reader what is tried
/// @param refusals what it may throw
record Trial(String name, boolean text, Reader reader, List<Class<? extends Throwable>> refusals) {

    /// Far above what any honest input of these sizes needs, far below what hurts.
    private static final long MOST_BYTES = 256L << 20;

    private static final long MOST_CPU_NANOS = 5_000_000_000L;
    private static final int SHOWN = 400;

    /// Reads an input.
    @FunctionalInterface
    interface Reader {
        Object read(byte[] input) throws Exception;
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // read only
    static Trial bytes(String name, Reader reader, Class<? extends Throwable>... refusals) {
        return new Trial(name, false, reader, Arrays.asList(refusals));
    }

    /// A reader of text.
    @FunctionalInterface
    interface TextReader {
        Object read(String input) throws Exception;
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // read only
    static Trial text(String name, TextReader reader, Class<? extends Throwable>... refusals) {
        return new Trial(
                name,
                true,
                input -> reader.read(new String(input, UTF_8)),
                Arrays.asList(refusals));
    }

    /// {@return what went wrong, each kind once; empty when the reader held}
    List<String> run(long seed, int inputs, List<byte[]> honest) {
        Damage damage = new Damage(seed, honest, text);
        List<String> wrong = new ArrayList<>();
        List<String> kinds = new ArrayList<>();
        for (int i = 0; i < inputs; i++) {
            byte[] input = damage.next();
            String kind = tried(input);
            if (!kind.isEmpty() && !kinds.contains(kind)) {
                kinds.add(kind);
                wrong.add(
                        "%s, seed %d, input %d: %s for %s"
                                .formatted(name, seed, i, kind, show(input)));
            }
        }
        return wrong;
    }

    private String tried(byte[] input) {
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = thread.getCurrentThreadAllocatedBytes();
        long cpu = thread.getCurrentThreadCpuTime();
        String kind = outcome(input);
        if (thread.getCurrentThreadAllocatedBytes() - bytes > MOST_BYTES) {
            return "too much memory";
        }
        return thread.getCurrentThreadCpuTime() - cpu > MOST_CPU_NANOS ? "too long" : kind;
    }

    private String outcome(byte[] input) {
        try {
            reader.read(input);
            return "";
        } catch (Throwable thrown) {
            if (refusals.stream().anyMatch(expected -> expected.isInstance(thrown))) {
                return "";
            }
            return thrown.getClass().getName()
                    + Arrays.stream(thrown.getStackTrace())
                            .filter(frame -> frame.getClassName().startsWith("io.stoker"))
                            .limit(3)
                            .map(frame ->
                                    " at " + frame.getFileName() + ":" + frame.getLineNumber())
                            .collect(Collectors.joining());
        }
    }

    private String show(byte[] input) {
        byte[] first = Arrays.copyOf(input, Math.min(input.length, SHOWN));
        return text ? new String(first, UTF_8) : HexFormat.of().formatHex(first);
    }
}
