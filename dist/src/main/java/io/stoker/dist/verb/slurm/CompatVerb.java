package io.stoker.dist.verb.slurm;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker compat`: commands of other systems, for the hands that know them.
public final class CompatVerb {

    private CompatVerb() {}

    public static Verb verb() {
        return Verb.group(
                "compat",
                Verb.Group.TOOLS,
                "Use the commands of another system: sbatch, squeue and others of Slurm.",
                List.of(
                        "stoker compat slurm --install ~/slurm",
                        "stoker compat slurm -- squeue --me"),
                CompatVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(new Slurm());
    }

    /// `stoker compat slurm`.
    static final class Slurm extends NamedVerb {
        Slurm() {
            super(
                    "slurm",
                    Group.TOOLS,
                    "Run one of Slurm's commands against this cluster, or link them into a directory.",
                    List.of(
                            "stoker compat slurm --install ~/slurm; export PATH=~/slurm:$PATH",
                            "stoker compat slurm -- squeue --me",
                            "stoker compat slurm -- sacct -X --parsable2 --format=JobID,State"));
        }

        @Override
        public boolean takesCommand() {
            return true;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.text(
                    spec,
                    "DIR",
                    "Link " + String.join(", ", SlurmProgram.NAMES) + " into DIR.",
                    "--install");
            Options.server(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) throws IOException {
            if (arguments.text("--install").isPresent()) {
                return install(session.path(arguments.text("--install").get()), session);
            }
            if (arguments.command().isEmpty()) {
                throw CliFailure.usage(
                        "expected --install DIR, or a command after --, such as `stoker compat slurm -- squeue`");
            }
            return new SlurmProgram(arguments, session).run(arguments.command());
        }

        /// The launcher knows by its name which command is meant. Nothing is replaced but its own
        /// links.
        private static int install(Path folder, Session session) throws IOException {
            Path launcher =
                    Path.of(session.properties().getOrDefault("stoker.home", "")).resolve("stoker");
            if (!launcher.isAbsolute() || !Files.isExecutable(launcher)) {
                throw new CliFailure(
                        ExitCode.FAILURE,
                        "expected to be started by the stoker launcher, which the links point to; found none");
            }
            Files.createDirectories(folder);
            for (String name : SlurmProgram.NAMES) {
                Path link = folder.resolve(name);
                boolean ours =
                        Files.isSymbolicLink(link)
                                && Files.readSymbolicLink(link).endsWith("stoker");
                if (Files.exists(link, LinkOption.NOFOLLOW_LINKS) && !ours) {
                    throw new CliFailure(
                            ExitCode.CONFLICT,
                            "%s already exists and is not a link to Stoker; choose another directory"
                                    .formatted(link));
                }
            }
            for (String name : SlurmProgram.NAMES) {
                Files.deleteIfExists(folder.resolve(name));
                Files.createSymbolicLink(folder.resolve(name), launcher);
            }
            session.out()
                    .printf(
                            "Linked %s in %s.%nUse them: export PATH=%s:$PATH%n",
                            String.join(", ", SlurmProgram.NAMES), folder, folder);
            return ExitCode.OK;
        }
    }
}
