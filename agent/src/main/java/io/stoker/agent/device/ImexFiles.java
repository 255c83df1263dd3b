package io.stoker.agent.device;

import io.stoker.agent.container.Engine;
import io.stoker.model.edge.ProcessTimeout;
import io.stoker.model.feature.ImexChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The files of IMEX channels. Those that the agent makes are private to the job's user.
record ImexFiles(DriverFiles files) {
    private static final String DRIVER = "nvidia-caps-imex-channels";
    private static final String PREFIX = "/dev/" + DRIVER + "/channel";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    boolean supported() {
        return files.major(DRIVER).isPresent();
    }

    /// {@return whether every number that the controller gives can be used}
    boolean usable() {
        return supported()
                && Engine.root()
                && Files.isWritable(files.onNode("dev"))
                && files.lines("proc/driver/nvidia/params").stream()
                        .filter(line -> line.matches("ImexChannelCount: \\d{1,9}"))
                        .allMatch(line ->
                                Integer.parseInt(line.replaceAll("\\D", "")) >= ImexChannel.COUNT);
    }

    DeviceFile channel(int number) {
        return DeviceFile.of(PREFIX, files.major(DRIVER), number);
    }

    List<DeviceFile> existing() {
        Optional<String> major = files.major(DRIVER);
        return files.list("dev/" + DRIVER, "channel*").stream()
                .map(file -> file.getFileName().toString().substring("channel".length()))
                .filter(number -> number.matches("\\d{1,6}"))
                .map(number -> DeviceFile.of(PREFIX, major, Integer.parseInt(number)))
                .toList();
    }

    /// The sticky bit, which means nothing on a device, marks the agent's files.
    boolean madeByAgent(DeviceFile channel) {
        try {
            return ((int) Files.getAttribute(files.onNode(channel.path()), "unix:mode") & 01000)
                    != 0;
        } catch (IOException gone) {
            return false;
        }
    }

    void create(DeviceFile channel, int uid) throws IOException {
        Path file = files.onNode(channel.path());
        if (!Files.exists(file)) {
            String[] number = channel.number().split("[ :]", -1);
            var mknod =
                    new ProcessBuilder(
                            "/bin/sh",
                            "-c",
                            "umask 022; mkdir -p \"${1%/*}\" && mknod -m 600 \"$@\" && chmod +t \"$1\"",
                            "stoker-imex",
                            file.toString(),
                            "c",
                            number[1],
                            number[2]);
            if (ProcessTimeout.start(mknod.inheritIO(), TIMEOUT).onExit().join().exitValue() != 0) {
                throw new IOException("cannot create " + file + "; give the agent CAP_MKNOD");
            }
        }
        if (madeByAgent(channel)) {
            Files.setAttribute(file, "unix:uid", uid);
        }
    }

    void deleteUnless(Predicate<String> held) {
        existing().stream()
                .filter(one -> madeByAgent(one) && !held.test(one.number()))
                .forEach(one -> files.onNode(one.path()).toFile().delete());
    }
}
