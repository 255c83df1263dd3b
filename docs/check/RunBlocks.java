import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the commands of Markdown files and compares what they print.
///
/// A fenced block runs when the line above it is `<!-- run -->`. Lines that begin with `$ ` are
/// commands, the lines below a command are what it should print: each must appear, in order, and
/// `...` stands for any text. `<!-- run background -->` starts the command and waits until the
/// controller is ready; it is stopped at the end of the file, or when another one takes its place.
/// `<!-- run exit=7 -->` expects an exit code. `<!-- run needs=traces -->` passes over the block
/// where the folder of traces is not at hand (`STOKER_TRACES`, else `traces`),
/// `needs=torch` where `python3` has no PyTorch.
///
/// Each page runs in a folder of its own, so that it writes nothing into the checkout, which other
/// checks read meanwhile. `./stoker` is the project's, and `examples` is a copy.
/// `<!-- file NAME -->` above a fenced block writes it to that file.
///
/// A command that ends in `&`, or in `& NAME=$!`, is started and not waited for; its page has
/// `stoker` on its path. `export NAME=VALUE` holds for the commands that
/// follow. `<!-- run soon -->` repeats each command until it prints what it should.
///
/// Each file gets ports and a data directory of its own: `localhost:8000` in a command means its
/// port, and `127.0.0.1:8001` to `8099` stand for other free ones. No other setting is made for it.
///
/// usage, in the project's root: `java docs/check/RunBlocks.java FILE.md...`
final class RunBlocks {

    private static final long COMMAND_SECONDS = 300;
    private static final Pattern RUN = Pattern.compile("<!-- run(?<how>( [a-z=0-9]+)*) -->");
    private static final Pattern FILE = Pattern.compile("<!-- file (?<name>[A-Za-z0-9._-]+) -->");

    private static final Pattern BEHIND = Pattern.compile("(?s)(?<text>.*) &( (?<pid>\\w+)=\\$!)?");
    private static final Pattern EXPORT = Pattern.compile("export (?<name>\\w+)=(?<value>\\S+)");
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:80\\d\\d\\b");
    private static final long SOON_SECONDS = 60;

    /// How the launcher builds.
    private static final List<String> INHERITED = List.of("STOKER_MAVEN", "STOKER_TRAIN");

    private static final int FIRST_PORT = 10_000;
    private static final int LAST_PORT = 19_999;

    /// Keeps the sockets that reserve ports open until this program ends.
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    /// For each address on the page, the one that is used.
    private final Map<String, String> addresses = new LinkedHashMap<>();

    private final Path file;
    private final Path folder;
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final String address;
    private final List<Process> background = new ArrayList<>();
    private final Path workplace;
    private int commands;
    private int failures;

    private RunBlocks(Path file) throws IOException {
        this.file = file;
        this.folder = Files.createTempDirectory("stoker-docs-");
        this.workplace = Files.createDirectory(folder.resolve("workplace"));
        Files.writeString(
                workplace.resolve("stoker"),
                "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(Path.of("stoker").toAbsolutePath()));
        workplace.resolve("stoker").toFile().setExecutable(true);
        if (Files.isDirectory(traces())) {
            environment.put("STOKER_TRACES", traces().toAbsolutePath().toString());
        }
        this.address = here("127.0.0.1:8000");
        environment.put("STOKER_HTTP", address);
        environment.put("STOKER_SERVER", "http://" + address);
        environment.put("STOKER_RAFT", here("127.0.0.1:8001"));
        environment.put("STOKER_AGENTS", here("127.0.0.1:8002"));
        environment.put("STOKER_DATA_DIR", folder.resolve("data").toString());
    }

    /// What to run and what to expect.
    private record Command(int line, String text, List<String> expected, String how, int exit) {}

    public static void main(String[] files) throws Exception {
        int failures = 0;
        for (String file : files) {
            RunBlocks blocks = new RunBlocks(Path.of(file));
            try {
                blocks.runAll();
            } finally {
                blocks.stop();
            }
            System.out.printf(
                    "%s: %d commands, %d failed%n", file, blocks.commands, blocks.failures);
            failures += blocks.failures;
        }
        System.exit(failures == 0 ? 0 : 1);
    }

    private void runAll() throws IOException, InterruptedException {
        for (Command command : commands(Files.readAllLines(file))) {
            commands++;
            if (command.text().contains("examples/")) {
                copyExamples();
            }
            System.out.printf("%s:%d: $ %s%n", file, command.line(), command.text());
            String trouble = carryOut(command);
            if (!trouble.isEmpty()) {
                failures++;
                System.out.printf("%s:%d: FAILED: %s%n", file, command.line(), trouble);
            }
        }
        for (int number = 1; failures > 0 && number <= commands; number++) {
            if (Files.exists(backgroundLog(number))) {
                System.out.printf("%s: log of background command %d:%n", file, number);
                Files.copy(backgroundLog(number), System.out);
            }
        }
    }

    private Path backgroundLog(int command) {
        return folder.resolve("background-%d.txt".formatted(command));
    }

    /// {@return what went wrong, empty when nothing did}
    private String carryOut(Command command) throws IOException, InterruptedException {
        if (command.how().contains("background")) {
            return start(command);
        }
        var export = EXPORT.matcher(command.text());
        if (export.matches()) {
            environment.put(export.group("name"), here(export.group("value")));
            return "";
        }
        var behind = BEHIND.matcher(command.text());
        if (behind.matches()) {
            environment.put("PATH", workplace + ":" + System.getenv("PATH"));
            environment.put("XDG_STATE_HOME", folder.resolve("state").toString());
            Path output = backgroundLog(commands);
            background.add(launch("exec " + behind.group("text"), output));
            if (behind.group("pid") != null) {
                environment.put(behind.group("pid"), Long.toString(background.getLast().pid()));
            }
            return "";
        }
        boolean soon = command.how().contains("soon") && failures == 0;
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(soon ? SOON_SECONDS : 0);
        String trouble = run(command);
        while (!trouble.isEmpty() && System.nanoTime() < until) {
            Thread.sleep(500);
            trouble = run(command);
        }
        return trouble;
    }

    /// {@return the text with this page's own ports}
    private String here(String text) throws IOException {
        var found = ADDRESS.matcher(text.replace("localhost:8000", "127.0.0.1:8000"));
        while (found.find()) {
            while (!addresses.containsKey(found.group())) {
                String free = "127.0.0.1:" + freePort();
                if (!addresses.containsValue(free)) {
                    addresses.put(found.group(), free);
                }
            }
        }
        return found.replaceAll(one -> addresses.get(one.group()));
    }

    private List<Command> commands(List<String> lines) throws IOException {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i + 1 < lines.size(); i++) {
            var named = FILE.matcher(lines.get(i).strip());
            if (named.matches() && lines.get(i + 1).startsWith("```")) {
                i = file(lines, i + 2, named.group("name"));
                continue;
            }
            var run = RUN.matcher(lines.get(i).strip());
            if (run.matches() && lines.get(i + 1).startsWith("```")) {
                String how = run.group("how");
                if (how.contains("needs=traces") && !Files.isDirectory(traces())) {
                    System.out.printf(
                            "skipped: %s:%d: no folder %s; see examples/traces/README.md%n",
                            file, i + 1, traces());
                    continue;
                }
                if (how.contains("needs=torch") && !hasTorch()) {
                    System.out.printf(
                            "skipped: %s:%d: python3 has no PyTorch (Debian package python3-torch)%n",
                            file, i + 1);
                    continue;
                }
                i = block(lines, i + 2, how, exitCode(how), commands);
            }
        }
        return commands;
    }

    private void copyExamples() throws IOException {
        if (Files.notExists(workplace.resolve("examples"))) {
            try (Stream<Path> examples = Files.walk(Path.of("examples"))) {
                for (Path one : examples.toList()) {
                    Files.copy(one, workplace.resolve(one));
                }
            }
        }
    }

    private int file(List<String> lines, int from, String name) throws IOException {
        int end = from;
        while (end < lines.size() && !lines.get(end).startsWith("```")) {
            end++;
        }
        Files.write(workplace.resolve(name), lines.subList(from, end));
        return end;
    }

    private static boolean hasTorch() throws IOException {
        try {
            // Through a shell: there may be no python3 at all.
            var python = new ProcessBuilder("bash", "-c", "python3 -c 'import torch'").start();
            return python.waitFor() == 0;
        } catch (InterruptedException stopped) {
            throw new IOException(stopped);
        }
    }

    private static Path traces() {
        String named = System.getenv("STOKER_TRACES");
        return Path.of(named == null || named.isEmpty() ? "traces" : named);
    }

    private static int exitCode(String how) {
        int at = how.indexOf("exit=");
        return at < 0 ? 0 : Integer.parseInt(how.substring(at + 5).split(" ")[0]);
    }

    private static int block(
            List<String> lines, int from, String how, int exit, List<Command> commands) {
        int i = from;
        while (i < lines.size() && !lines.get(i).startsWith("```")) {
            int number = i + 1;
            if (!lines.get(i).startsWith("$ ")) {
                i++;
                continue;
            }
            StringBuilder text = new StringBuilder(lines.get(i++).substring(2));
            while (text.toString().endsWith("\\") && i < lines.size()) {
                text.append('\n').append(lines.get(i++));
            }
            List<String> expected = new ArrayList<>();
            while (i < lines.size()
                    && !lines.get(i).startsWith("```")
                    && !lines.get(i).startsWith("$ ")) {
                if (!lines.get(i).isBlank()) {
                    expected.add(lines.get(i));
                }
                i++;
            }
            commands.add(new Command(number, text.toString(), expected, how, exit));
        }
        return i;
    }

    private String run(Command command) throws IOException, InterruptedException {
        Path output = folder.resolve("out.txt");
        Process process = launch(command.text(), output);
        if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return "still running after %d s".formatted(COMMAND_SECONDS);
        }
        String printed = Files.readString(output);
        if (process.exitValue() != command.exit()) {
            return "expected exit code %d, found %d:%n%s"
                    .formatted(command.exit(), process.exitValue(), printed);
        }
        return compare(command.expected(), printed);
    }

    private String start(Command command) throws IOException, InterruptedException {
        if (ready()) {
            stopBackground();
        }
        Path output = backgroundLog(commands);
        Process process = launch("exec " + command.text(), output);
        background.add(process);
        long start = System.nanoTime();
        while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(COMMAND_SECONDS)) {
            if (!process.isAlive()) {
                return "it ended:%n%s".formatted(Files.readString(output));
            }
            if (ready()) {
                // What it says about itself may come a moment after it is ready.
                String missing = compare(command.expected(), Files.readString(output));
                for (int i = 0; i < 200 && !missing.isEmpty(); i++) {
                    Thread.sleep(50);
                    missing = compare(command.expected(), Files.readString(output));
                }
                return missing;
            }
            Thread.sleep(50);
        }
        return "not ready after %d s:%n%s".formatted(COMMAND_SECONDS, Files.readString(output));
    }

    private Process launch(String text, Path output) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-c", here(text)).directory(workplace.toFile());
        // A page must work without the caller's settings, such as a token of another cluster.
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("STOKER_") && !INHERITED.contains(name));
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true).redirectOutput(output.toFile());
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        return builder.start();
    }

    private boolean ready() {
        try {
            var connection =
                    (HttpURLConnection)
                            URI.create("http://" + address + "/readyz").toURL().openConnection();
            connection.setConnectTimeout(1_000);
            connection.setReadTimeout(1_000);
            try (InputStream in = connection.getInputStream()) {
                in.readAllBytes();
            }
            return connection.getResponseCode() == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    /// {@return what is missing, empty when every expected line appears in order}
    private String compare(List<String> expected, String printed) {
        String asOnThePage = printed;
        for (var one : addresses.entrySet()) {
            asOnThePage = asOnThePage.replace(one.getValue(), one.getKey());
        }
        List<String> lines = asOnThePage.lines().map(RunBlocks::squeeze).toList();
        int at = 0;
        for (String line : expected) {
            Pattern pattern = pattern(line);
            while (at < lines.size() && !pattern.matcher(lines.get(at)).matches()) {
                at++;
            }
            if (at == lines.size()) {
                return "expected a line like%n  %s%nfound%n%s".formatted(line, printed.indent(2));
            }
            at++;
        }
        return "";
    }

    private static String squeeze(String line) {
        return line.strip().replaceAll("\\s+", " ");
    }

    private static Pattern pattern(String line) {
        StringBuilder regex = new StringBuilder();
        for (String part : squeeze(line).split("\\.\\.\\.", -1)) {
            regex.append(regex.isEmpty() ? "" : ".*").append(Pattern.quote(part));
        }
        return Pattern.compile(regex.toString());
    }

    /// Workers outlive an agent that was stopped. They are known by their environment, which names
    /// files below this page's own folder.
    private void endWorkers() throws IOException {
        try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
            for (Path one : processes.filter(path -> path.endsWith(digits(path))).toList()) {
                try {
                    String environment =
                            new String(
                                    Files.readAllBytes(one.resolve("environ")),
                                    StandardCharsets.ISO_8859_1);
                    if (environment.contains("STOKER_NOTIFY=" + folder + "/")) {
                        ProcessHandle.of(Long.parseLong(digits(one)))
                                .ifPresent(ProcessHandle::destroyForcibly);
                    }
                } catch (IOException goneOrNotOurs) {
                    // It is no worker of this page.
                }
            }
        }
    }

    /// {@return the name of a process's folder; nothing that is a name for other folders}
    private static String digits(Path path) {
        String name = path.getFileName().toString();
        return name.matches("\\d+") ? name : "-";
    }

    /// Follows the rule of the tests' `FreePorts`, which a single source file cannot import: a port
    /// outside the kernel's ephemeral range, reserved by holding the UDP port of the same number.
    private static int freePort() throws IOException {
        Path range = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
        String[] bounds = Files.readAllLines(range).getFirst().strip().split("\\s+");
        int low = Integer.parseInt(bounds[0]);
        int high = Integer.parseInt(bounds[1]);
        boolean noneOutside = low <= FIRST_PORT && high >= LAST_PORT;
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int port = FIRST_PORT; port <= LAST_PORT; port++) {
            if (noneOutside || port < low || port > high) {
                try {
                    RESERVATIONS.add(new DatagramSocket(port, loopback));
                    new ServerSocket(port, 1, loopback).close();
                    return port;
                } catch (BindException taken) {
                    // Try the next one.
                }
            }
        }
        throw new IOException("no free port from %d to %d".formatted(FIRST_PORT, LAST_PORT));
    }

    private void stopBackground() throws InterruptedException {
        background.forEach(Process::destroy);
        for (Process process : background) {
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
        background.clear();
    }

    private void stop() throws IOException, InterruptedException {
        stopBackground();
        endWorkers();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path one : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(one);
            }
        }
    }
}
