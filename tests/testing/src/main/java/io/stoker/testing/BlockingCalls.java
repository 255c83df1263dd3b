package io.stoker.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/// Records with Flight Recorder which threads use files, look names up or start processes. Loading
/// classes does not count, nor do random numbers or the log, which daemons write on a thread of its
/// own.
public final class BlockingCalls implements AutoCloseable {
    private static final String TRACED =
            String.join(
                    ";",
                    "sun.nio.fs.UnixNativeDispatcher::copyToNativeBuffer",
                    "java.io.File::isInvalid",
                    "java.net.InetAddress::getAllByName0");
    private static final List<String> IGNORED =
            List.of(
                    "jdk.internal.loader.",
                    "ch.qos.logback.",
                    "java.util.ServiceLoader",
                    "NativePRNG");

    private final Recording recording = new Recording();

    /// Starts to record, for the whole JVM.
    public BlockingCalls() {
        for (String event : List.of("FileRead", "FileWrite", "FileForce", "ProcessStart")) {
            recording
                    .enable("jdk." + event)
                    .withoutThreshold()
                    .with("throttle", "off")
                    .withStackTrace();
        }
        recording.enable("jdk.MethodTrace").with("filter", TRACED).withStackTrace();
        recording.start();
    }

    /// {@return the distinct stacks of the calls so far, by the threads with such names}
    public List<String> by(Predicate<String> threadName) throws IOException {
        Path file = Files.createTempFile("blocking", ".jfr");
        try {
            recording.dump(file);
            return RecordingFile.readAllEvents(file).stream()
                    .filter(event -> event.getThread() != null && event.getStackTrace() != null)
                    .filter(event ->
                            threadName.test(String.valueOf(event.getThread().getJavaName())))
                    .map(BlockingCalls::stack)
                    .filter(stack -> IGNORED.stream().noneMatch(stack::contains))
                    .distinct()
                    .toList();
        } finally {
            Files.delete(file);
        }
    }

    private static String stack(RecordedEvent event) {
        return event.getStackTrace().getFrames().stream()
                .map(frame ->
                        frame.getMethod().getType().getName() + "." + frame.getMethod().getName())
                .collect(Collectors.joining("\n  "));
    }

    @Override
    public void close() {
        recording.close();
    }
}
