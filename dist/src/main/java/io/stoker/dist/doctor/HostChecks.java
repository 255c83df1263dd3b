package io.stoker.dist.doctor;

import io.stoker.agent.gpu.GpuProbe;
import io.stoker.agent.launch.OwnName;
import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.Session;
import io.stoker.dist.assembly.HardwareSettings;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// Looks at this machine.
public final class HostChecks {
    private static final int LEAST_JAVA = 25;
    private static final int SYNCS = 20;
    private static final double SLOW_SYNC_MILLIS = 20;
    private final Settings settings;
    private final Session session;

    /// @param settings what a cluster here would run with
    public HostChecks(Settings settings, Session session) {
        this.settings = settings;
        this.session = session;
    }

    /// {@return the findings that matter for these roles; all, if there is none}
    ///
    /// @param running whether this machine's controller answers, and so holds its ports
    public List<Check> of(Set<Role> roles, boolean running) {
        boolean node = roles.isEmpty() || roles.contains(Role.NODE);
        List<Check> checks = new ArrayList<>();
        checks.add(java());
        checks.add(cores());
        checks.add(memory());
        checks.add(dataDirectory());
        checks.add(SetupChecks.nativeLibraries(settings.dataDirectory()));
        if (!running && (roles.isEmpty() || roles.contains(Role.CONTROLLER))) {
            Stream.of(Setting.HTTP, Setting.RAFT, Setting.AGENTS)
                    .map(this::port)
                    .forEach(checks::add);
        }
        if (node) {
            checks.add(gpus());
            checks.add(
                    SetupChecks.hostName(OwnName.hostName(), settings.text(Setting.NODE_ADDRESS)));
            checks.addAll(new IsolationChecks(session, settings).all());
            checks.add(
                    program(
                            "python",
                            "python3",
                            "jobs of the examples",
                            "apt-get install python3-minimal"));
        }
        checks.add(clock());
        String home = session.properties().getOrDefault("stoker.home", "");
        if (!home.isEmpty() && Files.exists(Path.of(home, "pom.xml"))) {
            checks.addAll(developmentTools());
        }
        return checks;
    }

    /// Tools that only the build and the tests of a checkout need.
    private List<Check> developmentTools() {
        List<Check> checks = new ArrayList<>();
        checks.add(program("maven", "mvn", "builds Stoker", "apt-get install maven"));
        checks.add(program("gcc", "gcc", "tests of GPU telemetry", "apt-get install gcc"));
        checks.add(
                program(
                        "chromium",
                        "chromium",
                        "tests of the dashboard",
                        "apt-get install chromium"));
        checks.add(
                program(
                        "promtool",
                        "promtool",
                        "tests of the metrics",
                        "apt-get install prometheus"));
        return checks;
    }

    private static Check java() {
        int feature = Runtime.version().feature();
        String found = "Java " + Runtime.version() + " at " + System.getProperty("java.home");
        return feature >= LEAST_JAVA
                ? Check.ok("java", found)
                : Check.broken(
                        "java",
                        found,
                        "install a JDK " + LEAST_JAVA + " or newer; JAVA_HOME may point at it");
    }

    private static Check cores() {
        int cores = Runtime.getRuntime().availableProcessors();
        return cores >= 2
                ? Check.ok("cores", cores + " cores")
                : Check.note(
                        "cores",
                        "1 core",
                        "give the controller two or more, or expect slow responses under load");
    }

    private static Check memory() {
        long mebibytes = memoryMib();
        if (mebibytes == 0) {
            return Check.note("memory", "unknown", "/proc/meminfo cannot be read");
        }
        String found = mebibytes + " MiB available";
        return mebibytes >= 1_024
                ? Check.ok("memory", found)
                : Check.note("memory", found, "leave 1 GiB free, or start with STOKER_HEAP=256m");
    }

    private static long memoryMib() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/meminfo"))) {
                if (line.startsWith("MemAvailable:")) {
                    return Long.parseLong(line.replaceAll("\\D", "")) / 1_024;
                }
            }
        } catch (IOException | NumberFormatException notLinux) {
            // said by the caller
        }
        return 0;
    }

    private Check dataDirectory() {
        Path directory = settings.dataDirectory();
        Path probe = directory.resolve("doctor.probe");
        try {
            Files.createDirectories(directory);
            double millis = medianSyncMillis(probe);
            String found =
                    String.format(
                            Locale.ROOT, "%s is writable, fsync takes %.2f ms", directory, millis);
            return millis <= SLOW_SYNC_MILLIS
                    ? Check.ok("data", found)
                    : Check.note(
                            "data",
                            found,
                            "every submission waits for one fsync: choose a faster disk with --data-dir");
        } catch (IOException notWritable) {
            return Check.broken(
                    "data",
                    directory + " cannot be written: " + notWritable,
                    "choose another with --data-dir or STOKER_DATA_DIR, or change its owner");
        }
    }

    private static double medianSyncMillis(Path probe) throws IOException {
        double[] millis = new double[SYNCS];
        try (FileChannel file =
                FileChannel.open(
                        probe,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE)) {
            ByteBuffer block = ByteBuffer.allocate(4_096);
            for (int i = 0; i < SYNCS; i++) {
                block.clear();
                file.write(block);
                long start = System.nanoTime();
                file.force(false);
                millis[i] = (System.nanoTime() - start) / 1e6;
            }
        }
        Arrays.sort(millis);
        return millis[SYNCS / 2];
    }

    private Check port(Setting setting) {
        Address address =
                setting == Setting.AGENTS
                        ? settings.addresses(setting).getFirst()
                        : settings.address(setting);
        String subject = "port " + setting.key();
        try {
            FreePorts.probe(address.socketAddress());
            return Check.ok(subject, address + " is free");
        } catch (IOException taken) {
            return Check.note(
                    subject,
                    "%s: %s".formatted(address, taken.getMessage()),
                    "Stoker may be running already; otherwise choose another port with %s HOST:PORT or %s"
                            .formatted(setting.flag(), setting.variable()));
        }
    }

    private Check gpus() {
        GpuProbe found =
                GpuProbe.of(
                        GpuProbe.LIBRARY,
                        HardwareSettings.virtualGpus(settings),
                        HardwareSettings.of(settings));
        if (!found.problems().isEmpty()) {
            return Check.broken(
                    "gpus",
                    String.join("; ", found.problems()),
                    "see what nvidia-smi or amd-smi, and `stoker health scan` say; a reset or a reboot may help");
        }
        if (!found.types().isEmpty()) {
            return Check.ok("gpus", "driver found, with GPUs " + found.types());
        }
        return Check.note(
                "gpus",
                "no NVIDIA driver (libnvidia-ml.so.1 does not load, or shows no GPU), and no AMD GPU",
                "install the driver, or use virtual GPU slots: --gpus N");
    }

    private static Check clock() {
        int year = Instant.now().atZone(java.time.ZoneOffset.UTC).getYear();
        if (year < 2025 || year > 2100) {
            return Check.broken(
                    "clock", "the year is " + year, "set the clock; NTP keeps it right");
        }
        boolean synchronised = Files.exists(Path.of("/run/systemd/timesync/synchronized"));
        return Check.ok("clock", Instant.now() + (synchronised ? ", synchronised" : ""));
    }

    private Check program(String subject, String name, String purpose, String fix) {
        for (String folder : session.environment().getOrDefault("PATH", "").split(":")) {
            if (!folder.isEmpty() && Files.isExecutable(Path.of(folder, name))) {
                return Check.ok(subject, Path.of(folder, name) + " (" + purpose + ")");
            }
        }
        return Check.note(subject, "no " + name + " on PATH (" + purpose + ")", fix);
    }
}
