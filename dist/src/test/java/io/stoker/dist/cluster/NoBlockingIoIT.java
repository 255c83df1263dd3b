package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Records the I/O of the controller's threads on which leases depend: the brain's, with all its
/// listeners, and those that acknowledge heartbeats.
@Isolated
@Slow
class NoBlockingIoIT {
    private static final Pattern THREADS = Pattern.compile("stoker-brain|stoker-agents-\\d+");

    private static final List<String> EVENTS =
            List.of(
                    "FileRead",
                    "FileWrite",
                    "FileForce",
                    "SocketRead",
                    "SocketWrite",
                    "ProcessStart",
                    "ThreadSleep");

    /// Calls that take a path, such as stat and rename, and name look-ups have no event of their
    /// own.
    private static final String METHODS =
            "sun.nio.fs.UnixNativeDispatcher::copyToNativeBuffer;java.io.File::isInvalid;java.net.InetAddress::getAddressesFromNameService";

    /// The JVM loads code on first use, /dev/urandom never blocks, and only tests log without a
    /// queue.
    private static final Pattern HARMLESS =
            Pattern.compile(
                    "jdk\\.internal\\.loader\\.|java\\.util\\.ServiceLoader|\\.<clinit>|NativePRNG|ch\\.qos\\.logback\\.");

    @TempDir private Path folder;

    @Test
    void jobsSecretsABackupAndAFailoverNeedNone() throws Throwable {
        assertThat(ioDuring(this::useCluster)).isEmpty();
    }

    @Test
    void aLookAtAFileIsFound() throws Throwable {
        assertThat(
                        ioDuring(() ->
                                Thread.ofPlatform()
                                        .name("stoker-brain")
                                        .start(() -> Files.exists(folder))
                                        .join()))
                .singleElement()
                .asString()
                .contains("Files.exists");
    }

    private void useCluster() throws Exception {
        Files.writeString(
                folder.resolve("job.yaml"),
                "{gpus: 1, secrets: {KEY: key}, notify: {to: ada@example.org}, run: 'sleep 2; echo $KEY'}");
        try (var lab = new TlsLab(folder)) {
            lab.set(Setting.NOTIFY_COMMAND, "true");
            lab.controller("c1");
            lab.controller("c2", lab.token("c1", "--controller"));
            lab.controller("c3", lab.token("c1", "--controller"));
            lab.agent("n1", lab.token("c1"));
            assertThat(lab.shell("c1").typing("sesame").run("secret", "set", "key").code())
                    .isZero();
            lab.run("c1", "submit", "--wait", "job.yaml");
            lab.run("c1", "usage");
            lab.run("c1", "backup", "backup.tar");
            lab.run("c1", "drain", "n1");
            lab.stop("c1");
            lab.run("c2", "undrain", "n1");
            lab.run("c2", "submit", "--wait", "job.yaml");
            assertThat(lab.run("c2", "logs", "2")).contains("sesame");
        }
    }

    /// {@return the stack of each call}
    private Set<String> ioDuring(Executable work) throws Throwable {
        Path file = folder.resolve("io.jfr");
        try (var recording = new Recording()) {
            EVENTS.forEach(name ->
                    recording
                            .enable("jdk." + name)
                            .withStackTrace()
                            .withThreshold(Duration.ZERO)
                            .with("throttle", "off"));
            recording.enable("jdk.MethodTrace").withStackTrace().with("filter", METHODS);
            recording.start();
            work.execute();
            recording.dump(file);
        }
        Set<String> stacks = new TreeSet<>();
        try (var events = new RecordingFile(file)) {
            while (events.hasMoreEvents()) {
                RecordedEvent event = events.readEvent();
                if (event.getThread() != null
                        && THREADS.matcher(String.valueOf(event.getThread().getJavaName()))
                                .matches()) {
                    stacks.add(stack(event));
                }
            }
        }
        stacks.removeIf(HARMLESS.asPredicate());
        return stacks;
    }

    private static String stack(RecordedEvent event) {
        var text = new StringBuilder(event.getThread().getJavaName());
        event.getStackTrace()
                .getFrames()
                .forEach(frame ->
                        text.append("\n  ")
                                .append(frame.getMethod().getType().getName())
                                .append('.')
                                .append(frame.getMethod().getName()));
        return text.toString();
    }
}
