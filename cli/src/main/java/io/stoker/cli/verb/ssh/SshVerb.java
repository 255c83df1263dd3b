package io.stoker.cli.verb.ssh;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Platform;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.attach.RemoteCommand;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker ssh`: a shell in a running job, and an entry by which OpenSSH's tools reach it.
public final class SshVerb extends NamedVerb {
    /// Before a name, the system property that stands for that variable. Windows has no `env`.
    public static final String VARIABLE_PROPERTY = "stoker.env.";

    /// Variables by which this command finds its controller. A token itself is never written.
    private static final List<String> VARIABLES =
            List.of(
                    "STOKER_SERVER",
                    "STOKER_CLUSTER",
                    "STOKER_API",
                    "STOKER_API_CA",
                    "STOKER_CA",
                    "STOKER_CONFIG",
                    "STOKER_DATA_DIR",
                    "STOKER_TOKEN_FILE",
                    "STOKER_SIGN_IN_SOCKET",
                    "XDG_CONFIG_HOME",
                    "XDG_STATE_HOME",
                    "XDG_DATA_HOME",
                    "HOME",
                    "JAVA_HOME");

    public SshVerb() {
        super(
                "ssh",
                Group.JOBS,
                "Open a shell in a running job, and write an entry for ssh, rsync, scp and VS Code.",
                List.of(
                        "stoker ssh 12",
                        "stoker ssh 12 -- nvidia-smi",
                        "rsync -a src/ stoker-12:src/   # after the first `stoker ssh 12`"));
    }

    @Override
    public boolean takesCommand() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", "A running job's id or name.");
        Options.text(spec, "N", "A rank, or a member such as m4; default the first.", "--rank");
        Options.flag(
                spec,
                "Speak SSH on standard input and output, as the entry's ProxyCommand does.",
                "--stdio");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        List<String> words = arguments.positionals();
        if (words.isEmpty()) {
            throw CliFailure.usage("expected a job, such as `stoker ssh 12`, found none");
        }
        String rank = arguments.textOrNull("--rank");
        StokerClient client = Servers.client(arguments, session);
        String job = new JobNames(client, session).one(words.getFirst(), JobNames.Match.UNFINISHED);
        // Refusals come now, with their own exit code, and leave no entry.
        client.jobs().tunnel(job, "exec", Query.NONE.with("rank", rank)).close();
        if (arguments.has("--stdio")) {
            new SshServer(
                            new SshTransport(session.in(), session.rawOut()),
                            (kind, query) ->
                                    Servers.client(arguments, session)
                                            .jobs()
                                            .tunnel(job, kind, query.with("rank", rank)))
                    .serve();
            return ExitCode.OK;
        }
        writeEntry(job, arguments, session);
        List<String> argv = new ArrayList<>(words.subList(1, words.size()));
        argv.addAll(arguments.command());
        return new RemoteCommand(
                        argv.size() == 1 ? SshChannel.inShell(argv.getFirst()) : argv,
                        argv.isEmpty() && RemoteCommand.atTerminal(session),
                        false)
                .run(client, job, Query.NONE.with("rank", rank), session);
    }

    private static void writeEntry(String job, Arguments arguments, Session session) {
        Optional<String> cluster = ClusterOption.one(arguments, session).map(one -> one.name());
        String host =
                "stoker-"
                        + cluster.map(name -> name + "-").orElse("")
                        + job
                        + arguments.text("--rank").map(rank -> "-" + rank).orElse("");

        try {
            if (new SshEntry(
                            session.home().resolve(".ssh"),
                            host.replaceAll("[^\\w.-]", "_"),
                            proxyCommand(job, cluster, arguments, session),
                            session.platform())
                    .write()) {
                session.say(
                        "ssh, rsync, scp and VS Code now reach this job as the host %s."
                                .formatted(host));
            }
        } catch (IOException failed) {
            session.say("warning: no entry for ssh was written: " + failed.getMessage());
        }
    }

    /// Editors start `ssh` in another directory, and without the variables of this shell.
    private static List<String> proxyCommand(
            String job, Optional<String> cluster, Arguments arguments, Session session) {
        List<String> variables =
                VARIABLES.stream()
                        .filter(session.environment()::containsKey)
                        .map(name -> name + "=" + session.environment().get(name))
                        .toList();
        List<String> words = new ArrayList<>(List.of("ssh", "--stdio", job));
        cluster.ifPresent(name -> words.add("--cluster=" + name));
        for (String option : List.of("--rank", "--server", "--ca", "--config")) {
            arguments.text(option).ifPresent(value -> words.add(option + "=" + value));
        }
        Path bin = session.path(session.properties().getOrDefault("stoker.home", "")).normalize();
        if (session.platform() == Platform.WINDOWS) {
            words.addAll(0, javaCommand(bin.resolveSibling("lib"), variables, session));
            return words;
        }
        words.addFirst(bin.resolve("stoker").toString());
        words.addAll(0, variables);
        boolean needsDirectory =
                Stream.concat(
                                Stream.of("stoker.yaml"),
                                words.stream()
                                        .filter(word -> word.matches("[^=]+=[^/].*"))
                                        .map(word -> word.split("=", 2)[1]))
                        .anyMatch(name -> Files.exists(session.path(name)));
        words.addFirst("env");
        if (needsDirectory) {
            // `env -C` is not POSIX.
            words.addAll(
                    0,
                    List.of(
                            "sh",
                            "-c",
                            "cd \"$0\" && exec \"$@\"",
                            session.workingDirectory().toString()));
        }
        return words;
    }

    /// On Windows OpenSSH starts the command without a shell, and `stoker.cmd` needs one.
    private static List<String> javaCommand(Path lib, List<String> variables, Session session) {
        List<String> words = new ArrayList<>();
        words.add(System.getProperty("java.home") + "/bin/java.exe");
        words.add("@" + lib.resolve("java.options"));
        words.add("-Duser.dir=" + session.workingDirectory());
        variables.forEach(variable -> words.add("-D" + VARIABLE_PROPERTY + variable));
        words.addAll(List.of("-cp", lib + "/*", "io.stoker.cli.Main"));
        return words;
    }
}
