package io.stoker.bench.rig;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Several real `stoker controller` processes of one cluster on loopback, in a throw-away
/// directory, which may be killed or frozen. Closing them stops them and deletes the directory.
public final class LiveControllers implements AutoCloseable {

    /// Of a controller on a machine of its own.
    static final int RAFT_PORT = 8_001;

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final int ANSWER_MILLIS = 4_000;
    private static final int PATIENT_MILLIS = 60_000;
    private static final String LOOPBACK = "127.0.0.1";

    private final Path folder = Files.createTempDirectory("stoker-bench-");
    private final Optional<PretendMachines> machines;
    private final String stoker;
    private final List<One> all = new ArrayList<>();
    private final List<LoopDisk> disks = new ArrayList<>();

    private final List<String> flags = new ArrayList<>();
    private double killedCpuSeconds;

    /// One process and its ports.
    private static final class One {
        private final List<String> command;
        private final String host;
        private final int http;
        private final int agents;
        private Process process;

        One(List<String> command, String host, int http, int agents, Process process) {
            this.command = command;
            this.host = host;
            this.http = http;
            this.agents = agents;
            this.process = process;
        }
    }

    private LiveControllers(String stoker, Optional<PretendMachines> machines) throws IOException {
        this.machines = machines;
        this.stoker = stoker;
    }

    /// Starts them one after the other, each joining those before it.
    ///
    /// @param stoker path of the `stoker` command
    /// @param machines where each has one of its own; all on loopback where there are none
    /// @param ownDisks whether each has a file system of its own
    public static LiveControllers start(
            String stoker, int count, Optional<PretendMachines> machines, boolean ownDisks)
            throws IOException, InterruptedException {
        return start(new LiveControllers(stoker, machines), count, ownDisks);
    }

    /// Starts three controllers on loopback, each with these flags.
    public static LiveControllers start(String stoker, List<String> flags)
            throws IOException, InterruptedException {
        LiveControllers three = new LiveControllers(stoker, Optional.empty());
        three.flags.addAll(flags);
        return start(three, 3, false);
    }

    private static LiveControllers start(LiveControllers started, int count, boolean ownDisks)
            throws IOException, InterruptedException {
        try {
            for (int i = 0; i < count; i++) {
                if (ownDisks) {
                    started.disks.add(LoopDisk.mount(started.folder.resolve("c" + i)));
                }
                started.add(i);
                started.awaitAll(i + 1);
            }
            return started;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            started.close();
            throw failed;
        }
    }

    private void add(int number) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(stoker, "controller"));
        command.addAll(List.of("--name", "c" + number, "--data-dir", data(number).toString()));
        command.addAll(flags);
        One one =
                machines.isPresent()
                        ? onItsOwnMachine(machines.get(), number, command)
                        : onLoopback(number, command);
        all.add(one);
    }

    private One onLoopback(int number, List<String> command) throws IOException {
        int http = FreePorts.next();
        int agents = FreePorts.next();
        command.addAll(List.of("--insecure-loopback", "--http", LOOPBACK + ":" + http));
        command.addAll(List.of("--agents", LOOPBACK + ":" + agents));
        command.addAll(List.of("--raft", LOOPBACK + ":" + FreePorts.next()));
        if (number > 0) {
            command.addAll(List.of("--join", url(0)));
        }
        return new One(command, LOOPBACK, http, agents, launch(command));
    }

    /// Where other machines reach it, it speaks TLS and asks for tokens.
    private One onItsOwnMachine(PretendMachines network, int number, List<String> command)
            throws IOException, InterruptedException {
        String host = network.address(number + 1);
        if (number == 0) {
            command.addAll(List.of("--http", host + ":8000", "--raft", host + ":" + RAFT_PORT));
            command.addAll(List.of("--agents", host + ":8002"));
        } else {
            command.addAll(List.of("--join", joinToken("--controller")));
        }
        List<String> there = network.on(number + 1, command);
        return new One(there, host, 8_000, 8_002, launch(there));
    }

    /// {@return a token that lets one machine into the cluster}
    ///
    /// @param kind options of `stoker certs join`
    String joinToken(String... kind) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(stoker, "certs", "join"));
        command.addAll(List.of(kind));
        command.addAll(List.of("--data-dir", data(0).toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher line = Pattern.compile("--join (\\S+)").matcher(said);
        if (process.waitFor() != 0 || !line.find()) {
            throw new IOException("stoker certs join: " + said);
        }
        return line.group(1);
    }

    private Path data(int number) {
        return folder.resolve("c" + number).resolve("data");
    }

    private Process launch(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("out.txt").toFile()))
                .start();
    }

    public int count() {
        return all.size();
    }

    public String url(int number) {
        One one = all.get(number);
        return (machines.isPresent() ? "https://" : "http://") + one.host + ":" + one.http;
    }

    /// {@return where agents reach them, with commas between}
    String agents() {
        return String.join(",", all.stream().map(one -> one.host + ":" + one.agents).toList());
    }

    /// Starts a node; where there are machines, on one behind those of the controllers.
    ///
    /// @param number from 1
    /// @param slots virtual GPU slots
    public LiveAgent node(int number, int slots) throws IOException, InterruptedException {
        String name = "n" + number;
        if (machines.isEmpty()) {
            return new LiveAgent(stoker, agents(), url(0), name, slots);
        }
        List<String> joins = List.of(stoker, "agent", "--join", joinToken());
        return new LiveAgent(machines.get().on(all.size() + number, joins), name, slots);
    }

    /// {@return a connection to one of them that runs}
    public HttpLink connect(int number) throws IOException {
        return connect(number, PATIENT_MILLIS);
    }

    /// {@return a connection to one that may be frozen or cut off}
    HttpLink connectWarily(int number) throws IOException {
        return connect(number, ANSWER_MILLIS);
    }

    private HttpLink connect(int number, int answerMillis) throws IOException {
        One one = all.get(number);
        if (machines.isEmpty()) {
            return new HttpLink(one.http, answerMillis);
        }
        String token = Files.readString(data(0).resolve("token")).strip();
        return HttpLink.secure(
                one.host, one.http, answerMillis, data(0).resolve("ca/ca.pem"), token);
    }

    void kill(int number) throws InterruptedException {
        killedCpuSeconds += cpuSeconds(all.get(number));
        all.get(number).process.destroyForcibly().waitFor();
    }

    /// Waits until one stops by itself.
    void awaitEnd(int number) throws IOException, InterruptedException {
        if (!all.get(number).process.waitFor(PATIENCE_NANOS, TimeUnit.NANOSECONDS)) {
            throw new IOException("controller c%d does not stop".formatted(number));
        }
    }

    LoopDisk disk(int number) {
        return disks.get(number);
    }

    public void killAndRestartLeader() throws IOException, InterruptedException {
        awaitAll(count());
        int leader = leader().orElseThrow(() -> new IOException("no controller leads"));
        kill(leader);
        restart(leader);
    }

    void restart(int number) throws IOException {
        all.get(number).process = launch(all.get(number).command);
    }

    /// {@return a copy of what they have printed so far, which stays when they are closed}
    public Path keepLog() throws IOException {
        Path kept = Files.createTempFile("stoker-controllers-", ".log");
        return Files.write(kept, Files.readAllBytes(folder.resolve("out.txt")));
    }

    /// Sends a signal, such as `STOP`.
    void signal(int number, String signal) throws IOException, InterruptedException {
        String pid = Long.toString(all.get(number).process.pid());
        new ProcessBuilder("kill", "-" + signal, pid).start().waitFor();
    }

    /// {@return CPU time of the processes that run now, and of those that were killed}
    public double cpuSeconds() {
        return killedCpuSeconds + all.stream().mapToDouble(LiveControllers::cpuSeconds).sum();
    }

    private static double cpuSeconds(One one) {
        return one.process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
    }

    /// {@return who says of himself that he leads}
    public OptionalInt leader() {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).process.isAlive() && role(i).equals("leader")) {
                return OptionalInt.of(i);
            }
        }
        return OptionalInt.empty();
    }

    private String role(int number) {
        try (HttpLink link = connectWarily(number)) {
            return LiveCluster.json(link.get("/readyz")).at("/role").asText();
        } catch (IOException notNow) {
            return "";
        }
    }

    /// Waits until so many are there, one of them leads, and all have what it has.
    public void awaitAll(int wanted) throws IOException, InterruptedException {
        long until = System.nanoTime() + PATIENCE_NANOS;
        while (!together(wanted)) {
            if (System.nanoTime() > until) {
                throw new IOException(
                        "%d controllers do not come together: %s"
                                .formatted(wanted, Files.readString(folder.resolve("out.txt"))));
            }
            Thread.sleep(50);
        }
    }

    private boolean together(int wanted) {
        OptionalInt leader = leader();
        if (leader.isEmpty()) {
            return false;
        }
        try (HttpLink link = connect(leader.getAsInt())) {
            JsonNode items = LiveCluster.json(link.get("/api/v1/controllers")).get("items");
            int near = 0;
            for (JsonNode one : items) {
                near +=
                        one.at("/status/silentSeconds").asDouble() < 0.5
                                        && one.at("/status/entriesBehind").asLong() < 100
                                ? 1
                                : 0;
            }
            return near == wanted && answering() == wanted;
        } catch (IOException notNow) {
            return false;
        }
    }

    /// A controller is a member again before its API is open.
    private long answering() {
        return IntStream.range(0, all.size()).filter(i -> !role(i).isEmpty()).count();
    }

    @Override
    public void close() throws IOException {
        for (One one : all) {
            one.process.destroyForcibly();
        }
        for (One one : all) {
            one.process.onExit().join();
        }
        for (LoopDisk disk : disks) {
            disk.unmount();
        }
        LiveCluster.delete(folder);
    }

    /// Runs a verb of the command line against the first controller on loopback.
    public void verb(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(stoker));
        command.addAll(List.of(words));
        command.addAll(List.of("--server", url(0)));
        if (launch(command).waitFor() != 0) {
            throw new IOException(
                    "%s failed; see %s".formatted(String.join(" ", command), keepLog()));
        }
    }
}
