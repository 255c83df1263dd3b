package io.stoker.cli.verb.job;

import static io.stoker.cli.output.UseText.plain;
import static io.stoker.cli.output.UseText.recommended;
import static io.stoker.cli.output.UseText.span;

import io.stoker.api.job.Efficiency;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker eff`: what a job used of what it held.
public final class EffVerb extends NamedVerb {
    public EffVerb() {
        super(
                "eff",
                Group.JOBS,
                "Show what a job used of its GPUs, cores and memory, and where its time went.",
                List.of("stoker eff 12", "stoker eff 12 -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", JobNames.HELP + ".");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String word = arguments.only("job id or name");
        StokerClient client = Servers.client(arguments, session);
        String id = new JobNames(client, session).one(word, JobNames.Match.NEWEST);
        OutputFormat format = Listing.format(arguments);
        Reply<Efficiency> reply = client.jobs().efficiency(id);
        if (format.isDocument()) {
            Listing.printDocument(session, format, reply.json(), () -> {});
            return ExitCode.OK;
        }
        Efficiency use = reply.value();
        session.out()
                .println(
                        "Job %s  %s  %s"
                                .formatted(
                                        use.job(),
                                        session.ink().bold(use.name()),
                                        session.ink().state(use.state())));
        line(session, "GPU", gpu(use.gpu()));
        line(session, "CPU", cpu(use.cpu()));
        line(session, "memory", memory(use.memory()));
        if (use.memory().kill() instanceof String kill) {
            line(session, "", kill);
        }
        line(session, "time", time(use.time()));
        if (use.recommendation() != null) {
            line(session, "request", recommended(use.recommendation()));
        }
        return ExitCode.OK;
    }

    private static void line(Session session, String name, String text) {
        session.out().println("  %-7s %s".formatted(name, text));
    }

    private static String gpu(Efficiency.GpuUse gpu) {
        if (gpu.count() == 0) {
            return "none requested";
        }
        String held = "%s allocated".formatted(plain(gpu.count()));
        if (gpu.busyRatio() == null) {
            return held + "; utilization not measured (virtual GPUs report none)";
        }
        return "%s, utilization %s, peak memory %s per GPU"
                .formatted(
                        held,
                        percent(gpu.busyRatio()),
                        CheckpointText.bytes(gpu.memoryPeakBytes()));
    }

    private static String cpu(Efficiency.CpuUse cpu) {
        if (cpu.coresUsed() == null) {
            return "not measured";
        }
        String used =
                String.format(
                        Locale.ROOT,
                        "%s of CPU time, %.2f cores per worker",
                        span(cpu.usedSeconds()),
                        cpu.coresUsed());
        return cpu.usedRatio() == null
                ? used + " (no CPU request)"
                : used + ", %s of the allocation".formatted(percent(cpu.usedRatio()));
    }

    private static String memory(Efficiency.MemoryUse memory) {
        if (memory.peakBytes() == null) {
            return "not measured";
        }
        String used = "peak %s per worker".formatted(CheckpointText.bytes(memory.peakBytes()));
        return memory.usedRatio() == null
                ? used + " (no memory request)"
                : "%s, %s of the %s allocated"
                        .formatted(
                                used,
                                percent(memory.usedRatio()),
                                CheckpointText.bytes(memory.heldBytes()));
    }

    private static String time(Efficiency.Times time) {
        return "%s total: pending %s, startup %s, running %s (checkpointing %s, lost %s)"
                .formatted(
                        span(time.totalSeconds()),
                        span(time.waitingSeconds()),
                        span(time.startingSeconds()),
                        span(time.runningSeconds()),
                        span(time.savingSeconds()),
                        span(time.lostSeconds()));
    }

    private static String percent(double ratio) {
        return Math.round(100 * ratio) + " %";
    }
}
