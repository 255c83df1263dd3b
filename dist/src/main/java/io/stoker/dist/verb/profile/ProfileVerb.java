package io.stoker.dist.verb.profile;

import io.stoker.api.job.JobProfile;
import io.stoker.chaos.journal.Group;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.model.text.Plural;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker profile`: where a job's time goes.
public final class ProfileVerb extends NamedVerb {
    private static final int DEFAULT_TOP = 15;

    public ProfileVerb() {
        super(
                "profile",
                Group.JOBS,
                "Show a job's time by phase and operator, and its bottleneck.",
                List.of(
                        "stoker profile 12",
                        "stoker profile 12 --trace rank0.pt.trace.json",
                        "stoker profile --trace trace.json.gz --top 30 -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "[JOB]", JobNames.HELP + ".");
        Options.text(
                spec, "FILE", "A trace of PyTorch's profiler, for time by operator.", "--trace");
        Options.text(spec, "N", "How many operators to show; default 15.", "--top");
        Options.outputAndServer(spec);
    }

    private static Reply<JobProfile> profile(Arguments arguments, Session session) {
        String word = arguments.only("job id or name");
        StokerClient client = Servers.client(arguments, session);
        return client.jobs()
                .profile(new JobNames(client, session).one(word, JobNames.Match.NEWEST));
    }

    @Override
    public int run(Arguments arguments, Session session) {
        Optional<OperatorTimes.Result> trace =
                arguments.text("--trace").map(file -> trace(file, session));
        Optional<Reply<JobProfile>> reply =
                trace.isPresent() && arguments.positionals().isEmpty()
                        ? Optional.empty()
                        : Optional.of(profile(arguments, session));
        long top = arguments.whole("--top", 1, 1_000_000).orElse((long) DEFAULT_TOP);
        List<OperatorTimes.Operator> operators =
                trace.stream().flatMap(one -> one.operators().stream()).limit(top).toList();
        Map<String, Json> document =
                new LinkedHashMap<>(reply.map(one -> one.json().fields()).orElse(Map.of()));
        trace.ifPresent(one -> document.put("operators", RecordJson.write(operators)));
        Listing.printDocument(
                session,
                Listing.format(arguments),
                new Json.Obj(document),
                () -> {
                    reply.ifPresent(one -> print(session, one.value()));
                    trace.ifPresent(one -> print(session, operators, one.operators().size()));
                });
        return ExitCode.OK;
    }

    private static OperatorTimes.Result trace(String file, Session session) {
        try {
            OperatorTimes.Result result =
                    new OperatorTimes(OperatorTimes.MAX_EVENTS).read(session.path(file));
            if (result.notice() != null) {
                session.say(file + ": " + result.notice());
            }
            return result;
        } catch (NoSuchFileException missing) {
            throw new CliFailure(ExitCode.NOT_FOUND, "--trace: there is no file " + file);
        } catch (IOException unusable) {
            throw CliFailure.usage("--trace %s: %s".formatted(file, unusable.getMessage()));
        }
    }

    private static void print(Session session, JobProfile profile) {
        line(
                session,
                "Job %d  %s  %s",
                profile.job(),
                session.ink().bold(profile.name()),
                session.ink().state(profile.state()));
        profile.phases()
                .forEach(phase ->
                        line(
                                session,
                                "  %-14s %9.1f s  %3.0f %%",
                                phase.name(),
                                phase.seconds(),
                                100 * phase.share()));
        line(
                session,
                "Bottleneck     %s",
                Objects.requireNonNullElse(
                        profile.bottleneck(),
                        "unknown: ranks report no data_seconds, compute_seconds or communication_seconds"));
        if (!profile.criticalPath().isEmpty()) {
            line(
                    session,
                    "Critical path  %s",
                    profile.criticalPath().stream()
                            .map(part ->
                                    String.format(
                                            Locale.ROOT,
                                            "%s of rank %d (%.3f s)",
                                            part.phase(),
                                            part.rank(),
                                            part.seconds()))
                            .collect(Collectors.joining(" -> ")));
        }
        if (profile.slowestRank() instanceof JobProfile.SlowestRank slowest) {
            line(
                    session,
                    "Slowest rank   %d on %s: %.3f s, median %.3f s",
                    slowest.rank(),
                    slowest.node(),
                    slowest.seconds(),
                    slowest.medianSeconds());
        }
        if (profile.failureCost() instanceof JobProfile.FailureCost cost) {
            line(
                    session,
                    "A failure now  costs %.2f GPU-hours: %.0f s of unsaved work and %.0f s to restart",
                    cost.gpuHours(),
                    cost.lostSeconds(),
                    cost.restartSeconds());
        }
        profile.warnings().forEach(warning -> line(session, "Warning        %s", warning));
    }

    private static void print(Session session, List<OperatorTimes.Operator> operators, int all) {
        line(
                session,
                "%10s  %5s  %8s  %-6s  %-13s  %s",
                "SECONDS",
                "SHARE",
                "CALLS",
                "DEVICE",
                "PHASE",
                "OPERATOR");
        operators.forEach(one ->
                line(
                        session,
                        "%10.4f  %3.0f %%  %8d  %-6s  %-13s  %s",
                        one.seconds(),
                        100 * one.share(),
                        one.calls(),
                        one.device(),
                        one.phase(),
                        one.name().replaceAll("\\p{Cntrl}", " ")));
        if (all > operators.size()) {
            session.say(Plural.of(all - operators.size(), "more operator") + "; --top shows more.");
        }
    }

    private static void line(Session session, String format, Object... values) {
        session.out().println(String.format(Locale.ROOT, format, values));
    }
}
