package io.stoker.dist.verb.tool;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// A verb of the launcher, as help and completion show it. It runs only where the launcher could
/// not carry it out.
///
/// @param needs what is missing then
public record LauncherVerb(String name, Group group, String summary, String needs) implements Verb {

    /// `stoker package`.
    public static final Verb PACKAGE =
            new LauncherVerb(
                    "package",
                    Group.DEVELOPMENT,
                    "Build the archives, the Debian package and the wheel of a checkout, in target/dist.",
                    "a checkout; run ./stoker package there");

    /// `stoker optimize`.
    public static final Verb OPTIMIZE =
            new LauncherVerb(
                    "optimize",
                    Group.TOOLS,
                    "Make this installation start faster; run it once after unpacking an archive.",
                    "the launcher; run bin/stoker optimize");

    /// `stoker pam-adopt`.
    public static final Verb PAM_ADOPT =
            new LauncherVerb(
                    "pam-adopt",
                    Group.TOOLS,
                    "For pam_exec: admit an SSH login only into a job of its user on this node.",
                    "the launcher; run bin/stoker pam-adopt");

    @Override
    public List<String> examples() {
        return List.of("stoker " + name);
    }

    @Override
    public void declare(CommandSpec spec) {
        if (this == OPTIMIZE) {
            Options.flag(
                    spec,
                    "Optimize only the command line, for a machine without daemons.",
                    "--client");
        } else if (this == PAM_ADOPT) {
            Options.text(
                    spec,
                    "DIR",
                    "The agent's directory. Default: dataDir of /etc/stoker/agent.yaml.",
                    "--data-dir");
        }
    }

    @Override
    public int run(Arguments arguments, Session session) {
        throw CliFailure.usage("stoker %s needs %s".formatted(name, needs));
    }
}
