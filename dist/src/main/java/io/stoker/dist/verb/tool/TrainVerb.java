package io.stoker.dist.verb.tool;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker train`: runs verbs, a cluster or a simulation once, so that the launcher can record
/// which classes they load. Not shown to people.
public final class TrainVerb extends NamedVerb {
    private final Supplier<List<Verb>> verbs;

    /// @param verbs all verbs
    public TrainVerb(Supplier<List<Verb>> verbs) {
        super(
                "train",
                Group.TOOLS,
                "Record which classes verbs load (used by the launcher).",
                List.of("stoker train server", "stoker train simulator"));
        this.verbs = verbs;
    }

    @Override
    public boolean hidden() {
        return true;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "WHAT",
                "server, simulator, answers piped into verbs, or controller piped into agent.");
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        if (arguments.positionals().contains("server")) {
            return ServerTraining.run(session);
        }
        if (arguments.positionals().contains("controller")) {
            return AgentTraining.controller(session);
        }
        if (arguments.positionals().contains("agent")) {
            return AgentTraining.agent(session);
        }
        if (arguments.positionals().contains("simulator")) {
            return SimulatorTraining.run(new CommandTree(verbs.get()), session);
        }
        if (arguments.positionals().contains("answers")) {
            return CannedController.run(session);
        }
        return VerbTraining.run(new CommandTree(verbs.get()), session);
    }
}
