package io.stoker.dist.verb.simulate;

import io.stoker.cli.core.Verb;
import java.util.List;

/// `stoker trace`: recorded jobs, from any scheduler.
public final class TraceVerb {

    private TraceVerb() {}

    public static Verb verb() {
        return Verb.group(
                "trace",
                Verb.Group.WHAT_IF,
                "Inspect and convert job traces, and fit workloads to them.",
                List.of(
                        "stoker trace inspect slurm.txt --html trace.html",
                        "stoker trace convert slurm.txt --out jobs.csv",
                        "stoker trace fit slurm.txt --out like-slurm.yaml"),
                TraceVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(new TraceInspect(), new TraceConvert(), new TraceFit());
    }
}
