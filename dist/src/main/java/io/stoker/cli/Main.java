package io.stoker.cli;

import io.stoker.cli.core.Caller;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.cli.verb.ssh.SshVerb;
import io.stoker.dist.Verbs;
import io.stoker.spec.text.OwnEnvironment;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The `stoker` command.
public final class Main {
    private static final List<String> PROPERTIES =
            List.of(
                    "stoker.terminal.out",
                    "stoker.terminal.err",
                    "stoker.terminal.columns",
                    "stoker.home",
                    "os.name");

    private Main() {}

    /// Runs one command line and ends the process with its exit code.
    public static void main(String[] words) {
        loadBigDecimal();
        PrintStream out = Session.printing(new FileOutputStream(FileDescriptor.out), false);
        PrintStream err = Session.printing(new FileOutputStream(FileDescriptor.err), true);
        Map<String, String> properties = new LinkedHashMap<>();
        for (String name : PROPERTIES) {
            properties.put(name, System.getProperty(name, ""));
        }
        Map<String, String> environment = new LinkedHashMap<>(OwnEnvironment.get());
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith(SshVerb.VARIABLE_PROPERTY)) {
                environment.put(
                        name.substring(SshVerb.VARIABLE_PROPERTY.length()),
                        System.getProperty(name, ""));
            }
        }

        Terminal terminal = Terminal.detect(properties, environment);
        Session session =
                new Session(
                        System.in,
                        out,
                        err,
                        terminal,
                        environment,
                        properties,
                        Path.of("").toAbsolutePath(),
                        Caller.SELF);
        int code = new CommandTree(Verbs.all()).run(List.of(words), session);
        out.flush();
        err.flush();
        // System.exit looks for a logger in every jar, which is a tenth of the time of a verb.
        if (code != ExitCode.OK || Thread.activeCount() > 1) {
            System.exit(code);
        }
    }

    /// Reading JSON needs BigDecimal, which first computes large tables; another core can do that
    /// meanwhile. The thread is outside the group that `main` counts.
    private static void loadBigDecimal() {
        Thread.ofPlatform()
                .group(Thread.currentThread().getThreadGroup().getParent())
                .daemon()
                .start(() -> BigDecimal.ONE.signum());
    }
}
