package io.stoker.dist.resident;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker resident`, which only the launcher calls.
public final class ResidentVerb extends NamedVerb {
    private final Supplier<List<Verb>> verbs;

    /// @param verbs all verbs
    public ResidentVerb(Supplier<List<Verb>> verbs) {
        super(
                "resident",
                Group.TOOLS,
                "Run this user's commands until none has come for two minutes (used by the launcher).",
                List.of("stoker resident IDENTITY"));
        this.verbs = verbs;
    }

    @Override
    public boolean hidden() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "IDENTITY", "What a caller must have in common with this process.");
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        if (arguments.positionals().size() != 1) {
            throw CliFailure.usage(
                    "expected one IDENTITY; the launcher starts this process when it is needed");
        }
        try (var resident =
                new Resident(
                        session.workingDirectory(), arguments.positionals().getFirst(), verbs)) {
            session.out().println("ready");
            session.out().flush();
            resident.serve(Resident.IDLE_TIMEOUT);
        }
        return ExitCode.OK;
    }
}
