package io.stoker.agent.mpi;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The program that serves one worker's part of an MPI step. It runs until the whole step is over,
/// because ranks elsewhere may still ask for what its own have published.
public final class MpiServer {
    /// The variable with the first worker's contact; empty on that worker itself.
    public static final String CONTACT = "STOKER_MPI_CONTACT";

    /// The variable with the path of libpmix; empty to search for it.
    public static final String LIBRARY = "STOKER_PMIX_LIBRARY";

    private static final int TICK_MILLIS = 50;
    private static final int TICKS_A_SECOND = 1_000 / TICK_MILLIS;
    private static final int MAX_CAUSE_CHARS = 2_000;

    /// The process counts towards the job's memory and threads.
    private static final List<String> JAVA_OPTIONS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:ActiveProcessorCount=1",
                    "-XX:-UsePerfData",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-Xms8m",
                    "-Xmx1g",
                    "-Xrs",
                    "--enable-native-access=ALL-UNNAMED");

    /// Ranks that save after TERM still need their server. It must not handle USR2, as Java does by
    /// default, or it would be taken for a rank that saves on that signal.
    private static final String START = "umask 077; trap '' TERM; _JAVA_SR_SIGNUM=60 exec \"$@\"";

    private final MpiStep step;
    private final StepFiles files;
    private final BitSet running;
    private final List<RankService> services = new ArrayList<>();
    private final CompletableFuture<Message> end = new CompletableFuture<>();
    private Optional<Coordinator> coordinator = Optional.empty();

    private MpiServer(MpiStep step, StepFiles files) {
        this.step = step;
        this.files = files;
        this.running = step.ranksOn(step.node());
    }

    /// {@return the command that runs a server on this process's Java runtime}
    ///
    /// @param step a file with [MpiStep#text]
    /// @param address where other nodes reach this one
    public static List<String> command(Path step, StepFiles files, String address) {
        String classes =
                MpiServer.class.getProtectionDomain().getCodeSource().getLocation().toString();
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", START, "stoker-mpi"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JAVA_OPTIONS);
        command.addAll(
                List.of("-cp", Path.of(URI.create(classes)).toString(), MpiServer.class.getName()));
        command.addAll(List.of(step.toString(), files.folder().toString(), address));
        return command;
    }

    /// Takes the arguments of [#command].
    public static void main(String[] arguments) throws IOException, InterruptedException {
        MpiStep step = MpiStep.parse(Files.readString(Path.of(arguments[0])));
        MpiServer server = new MpiServer(step, new StepFiles(Path.of(arguments[1])));
        Thread.setDefaultUncaughtExceptionHandler((_, bug) -> server.fail(bug.toString()));
        try {
            server.run(server.start(arguments[2], System.getenv()));
        } catch (IOException | RuntimeException failed) {
            server.fail(String.valueOf(failed.getMessage()));
        }
        server.publishOutcome();
        // libpmix can hang here after it has lost a client.
        Thread.ofPlatform()
                .daemon()
                .start(() -> server.services.forEach(RankService::close))
                .join(2_000);
    }

    private PeerLink start(String address, Map<String, String> environment) throws IOException {
        Optional<Libpmix> library = Optional.empty();
        String whyNoPmix = "";
        try {
            if (!step.type().equals("pmi2")) {
                library = Optional.of(Libpmix.find(environment));
            }
        } catch (IOException missing) {
            if (step.type().equals("pmix")) {
                throw missing;
            }
            whyNoPmix = String.valueOf(missing.getMessage());
        }
        String given = environment.getOrDefault(CONTACT, "");
        Contact contact = given.isEmpty() ? coordinate(address) : Contact.parse(given);
        PeerLink link = PeerLink.connect(contact);
        FenceTree tree = new FenceTree(contact, this::deliver, link::send);
        int relayPort = 0;
        if (!given.isEmpty() && step.hosts().size() > FenceTree.FAN_OUT) {
            ServerSocket port = new ServerSocket(0, 0, link.localAddress());
            tree.listen(port);
            relayPort = port.getLocalPort();
        }
        link.send(Message.of(Message.Kind.JOIN, relayPort, step.node(), whyNoPmix));
        if (library.isPresent()) {
            Path folder = Files.createDirectory(files.folder().resolve("pmix"));
            services.add(
                    new PmixService(library.get(), step, contact.key("pmix"), folder, link::send));
        }
        if (!step.type().equals("pmix")) {
            services.add(new PmiService(step, contact.key("pmi"), link::send));
        }
        Files.createFile(files.exits());
        for (int rank : running.stream().toArray()) {
            Map<String, String> variables = new TreeMap<>();
            services.forEach(service -> variables.putAll(service.variables(rank)));
            files.release(rank, variables);
        }
        Thread.ofPlatform().daemon().start(() -> listen(link, tree));
        return link;
    }

    private Contact coordinate(String nodeAddress) throws IOException {
        String address = step.hosts().size() == 1 ? "127.0.0.1" : nodeAddress;
        // Other nodes may know this one by a name or an address that no interface here has.
        InetAddress bound =
                address.matches("127\\..*|::1|localhost") ? InetAddress.getByName(address) : null;
        ServerSocket port = new ServerSocket(0, Listener.BACKLOG, bound);
        Contact contact = Contact.create(address, port.getLocalPort());
        StepFiles.write(files.contact(), contact.text());
        Coordinator own = new Coordinator(step);
        coordinator = Optional.of(own);
        Listener.start(
                port,
                socket -> {
                    PeerLink link = new PeerLink(socket, contact, true);
                    own.serve(link::receive, link::send, socket.getInetAddress().getHostAddress());
                });
        return bound == null ? new Contact("127.0.0.1", contact.port(), contact.secret()) : contact;
    }

    private synchronized void deliver(Message message) {
        services.forEach(one -> one.receive(message));
    }

    private void listen(PeerLink link, FenceTree tree) {
        try (link) {
            while (!end.isDone()) {
                Message message = link.receive();
                if (message.kind() == Message.Kind.END) {
                    end.complete(message);
                }
                if (message.kind() == Message.Kind.RELAY) {
                    tree.receive(message);
                } else {
                    deliver(message);
                }
            }
        } catch (IOException lost) {
            fail(
                    "lost the MPI server on %s (%s)"
                            .formatted(
                                    step.hosts().getFirst(),
                                    Objects.requireNonNullElse(lost.getMessage(), "it has ended")));
        }
    }

    private void run(PeerLink link) throws IOException, InterruptedException {
        try (BufferedReader exits = Files.newBufferedReader(files.exits())) {
            // Counted, not read from a clock: time in which the job was frozen is no waiting.
            for (long tick = 0; !over(); tick++) {
                Thread.sleep(TICK_MILLIS);
                reportExits(exits, link);
                long nowMillis = tick * TICK_MILLIS;
                coordinator.ifPresent(one -> one.tick(nowMillis));
                if (tick % TICKS_A_SECOND == 0) {
                    services.forEach(RankService::tick);
                }
                publishOutcome();
            }
        }
    }

    private boolean over() {
        return running.isEmpty()
                && (Files.exists(files.stopped())
                        || end.isDone() && coordinator.map(Coordinator::idle).orElse(true));
    }

    private void reportExits(BufferedReader exits, PeerLink link) throws IOException {
        boolean allGone = Files.exists(files.ended());
        for (String line = exits.readLine(); line != null; line = exits.readLine()) {
            String[] words = line.split(" ");
            exited(Integer.parseInt(words[0]), words[1], link);
        }
        while (allGone && !running.isEmpty()) {
            exited(running.nextSetBit(0), Files.readString(files.ended()), link);
        }
    }

    private void exited(int rank, String code, PeerLink link) {
        running.clear(rank);
        link.send(Message.of(Message.Kind.EXITED, rank, Integer.parseInt(code), ""));
    }

    private void fail(String cause) {
        end.complete(
                Message.of(Message.Kind.END, 0, 1, step.hosts().get(step.node()) + ": " + cause));
    }

    private void publishOutcome() throws IOException {
        if (end.isDone() && !Files.exists(files.outcome())) {
            String text = end.join().number() + " " + end.join().text();
            StepFiles.write(
                    files.outcome(), text.substring(0, Math.min(text.length(), MAX_CAUSE_CHARS)));
        }
    }
}
