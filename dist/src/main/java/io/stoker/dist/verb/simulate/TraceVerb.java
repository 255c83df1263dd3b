package io.stoker.dist.verb.simulate;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker trace`: recorded jobs, from any scheduler.
public final class TraceVerb implements Verb {

    @Override
    public String name() {
        return "trace";
    }

    @Override
    public String summary() {
        return "Look at recorded jobs, convert them, and make up more like them.";
    }

    @Override
    public List<String> examples() {
        return List.of(
                "stoker trace inspect slurm.txt --html trace.html",
                "stoker trace convert slurm.txt --out jobs.csv",
                "stoker trace fit slurm.txt --out like-slurm.yaml");
    }

    @Override
    public Group group() {
        return Group.WHAT_IF;
    }

    @Override
    public void declare(CommandSpec spec) {
        // its words are verbs of their own
    }

    @Override
    public int run(Arguments arguments, Session session) {
        return ExitCode.USAGE;
    }

    @Override
    public List<Verb> verbs() {
        return List.of(new TraceInspect(), new TraceConvert(), new TraceFit());
    }
}
