package io.stoker.cli.verb.job;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.wire.ServerClient;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker eff`: what a job used of what it held.
public final class EffVerb implements Verb {
    @Override
    public String name() {
        return "eff";
    }

    @Override
    public String summary() {
        return "Show what a job used of its GPUs, cores and memory, and where its time went.";
    }

    @Override
    public List<String> examples() {
        return List.of("stoker eff 12", "stoker eff 12 -o json");
    }

    @Override
    public Group group() {
        return Group.JOBS;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", "The job's id.");
        Options.text(spec, "FORMAT", "table for text, or json.", "-o", "--output");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String id = arguments.only("job id");
        OutputFormat format = Listing.format(arguments);
        Json use =
                Servers.client(arguments, session)
                        .get("/api/v1/jobs/%s/efficiency".formatted(ServerClient.encode(id)));
        if (format == OutputFormat.JSON) {
            session.out().println(JsonWriter.pretty(use));
            return ExitCode.OK;
        }
        session.out()
                .println(
                        "Job %s  %s  %s"
                                .formatted(
                                        use.at("job").text(),
                                        session.ink().bold(use.at("name").text()),
                                        session.ink().state(use.at("state").text())));
        line(session, "GPU", gpu(use.at("gpu")));
        line(session, "CPU", cpu(use.at("cpu")));
        line(session, "memory", memory(use.at("memory")));
        line(session, "time", time(use.at("time")));
        return ExitCode.OK;
    }

    private static void line(Session session, String name, String text) {
        session.out().println("  %-7s %s".formatted(name, text));
    }

    private static String gpu(Json gpu) {
        if (gpu.at("count").number() == 0) {
            return "asked for none";
        }
        String held = "%s held".formatted(plain(gpu.at("count").number()));
        if (gpu.at("busyRatio").absent()) {
            return held + "; how busy they are was not measured, as for virtual GPUs";
        }
        return "%s, busy %s of the time, at most %s of memory used on one"
                .formatted(
                        held,
                        percent(gpu.at("busyRatio")),
                        CheckpointText.bytes(gpu.at("memoryPeakBytes")));
    }

    private static String cpu(Json cpu) {
        if (cpu.at("coresUsed").absent()) {
            return "not measured";
        }
        String used =
                String.format(
                        Locale.ROOT,
                        "%s of processor time, %.2f cores a worker",
                        span(cpu.at("usedSeconds")),
                        cpu.at("coresUsed").number());
        return cpu.at("usedRatio").absent()
                ? used + " (no number of cores was asked for)"
                : used + ", %s of what was held".formatted(percent(cpu.at("usedRatio")));
    }

    private static String memory(Json memory) {
        if (memory.at("peakBytes").absent()) {
            return "not measured";
        }
        String used =
                "at most %s in a worker".formatted(CheckpointText.bytes(memory.at("peakBytes")));
        return memory.at("usedRatio").absent()
                ? used + " (no amount was asked for)"
                : "%s, %s of the %s that each held"
                        .formatted(
                                used,
                                percent(memory.at("usedRatio")),
                                CheckpointText.bytes(memory.at("heldBytes")));
    }

    private static String time(Json time) {
        return "%s in all: waited %s, started %s, ran %s; of that %s saving, %s lost"
                .formatted(
                        span(time.at("totalSeconds")),
                        span(time.at("waitingSeconds")),
                        span(time.at("startingSeconds")),
                        span(time.at("runningSeconds")),
                        span(time.at("savingSeconds")),
                        span(time.at("lostSeconds")));
    }

    private static String span(Json seconds) {
        double value = seconds.number();
        return value < 10
                ? String.format(Locale.ROOT, "%.1fs", value)
                : Spans.age(Math.round(value));
    }

    private static String percent(Json ratio) {
        return Math.round(100 * ratio.number()) + " %";
    }

    private static String plain(double number) {
        return number == Math.rint(number)
                ? Long.toString((long) number)
                : String.format(Locale.ROOT, "%.2f", number);
    }
}
