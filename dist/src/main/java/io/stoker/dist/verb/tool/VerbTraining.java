package io.stoker.dist.verb.tool;

import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `train answers | train verbs`: runs the everyday verbs against a [CannedController]. The cache
/// holds only the classes and lambdas that ran, and each of them adds to every start.
final class VerbTraining {
    private static final List<String> LINES =
            List.of(
                    "jobs",
                    "jobs -o json",
                    "jobs -a -o yaml",
                    "job 1",
                    "why 1",
                    "logs 1",
                    "nodes",
                    "gpus",
                    "queues",
                    "status",
                    "events",
                    "fault list",
                    "sim status",
                    "submit --gpus 1 --time 1h -- true",
                    "submit job.yaml",
                    "run --gpus 1 -- true",
                    "compat slurm -- srun --gpus=1 true",
                    "cancel 1",
                    "drain n01",
                    "config show --origin",
                    "version",
                    "--version",
                    "--help",
                    "jobs --help");
    private static final List<String> MISTAKES = List.of("jbos", "jobs --wat");

    private final CommandTree tree;
    private final Session session;
    private final Path home;

    private VerbTraining(CommandTree tree, Session session, Path home) {
        this.tree = tree;
        this.session = session;
        this.home = home;
    }

    /// Names on standard error each line that failed, and so was trained only in part.
    static int run(CommandTree tree, Session session) throws IOException {
        var input = new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.UTF_8));
        List<String> told = input.lines().limit(5).toList();
        if (told.size() < 5) {
            throw new IOException("training: expected the output of `stoker train answers`");
        }
        Path home = Path.of(told.getFirst());
        Map<String, String> plain = variables(told.get(1), told.get(2));
        Files.writeString(home.resolve("job.yaml"), "name: a\ngpus: 1\nrun: echo\n");
        var training = new VerbTraining(tree, session, home);
        training.run(LINES, plain, ExitCode.OK);
        training.run(MISTAKES, plain, ExitCode.USAGE);
        training.run(
                List.of("jobs", "submit -- true"),
                variables(told.get(3), told.get(4)),
                ExitCode.OK);
        // Without a server in its settings, a verb looks for named clusters.
        training.run(List.of("jobs --cluster none"), Map.of(), ExitCode.NOT_FOUND);
        return ExitCode.OK;
    }

    private static Map<String, String> variables(String url, String socket) {
        return Map.of("STOKER_SERVER", url, "STOKER_SIGN_IN_SOCKET", socket);
    }

    private void run(List<String> lines, Map<String, String> variables, int expected) {
        Map<String, String> environment = new LinkedHashMap<>(variables);
        environment.put("HOME", home.toString());
        for (String line : lines) {
            for (Terminal terminal :
                    List.of(new Terminal(true, true, true, true, 120), Terminal.NONE)) {
                var printed = new ByteArrayOutputStream();
                var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
                Session own =
                        new Session(
                                InputStream.nullInputStream(),
                                out,
                                out,
                                terminal,
                                environment,
                                session.properties(),
                                home);
                if (tree.run(List.of(line.split(" ")), own) != expected) {
                    session.say(line + ": " + printed.toString(StandardCharsets.UTF_8));
                }
            }
        }
    }
}
