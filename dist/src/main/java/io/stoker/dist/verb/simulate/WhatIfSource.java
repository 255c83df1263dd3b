package io.stoker.dist.verb.simulate;

import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Spans;
import io.stoker.cli.verb.Servers;
import io.stoker.control.forecast.RunTimeHistory;
import io.stoker.control.state.ClusterState;
import io.stoker.model.event.Event;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.SnapshotCodec;
import io.stoker.raft.JournalReplay;
import io.stoker.raft.api.JournalException;
import io.stoker.simulator.edge.experiment.SurroundingsReader;
import io.stoker.simulator.whatif.FaultHistory;
import io.stoker.simulator.whatif.Load;
import io.stoker.simulator.whatif.LoadForecast;
import io.stoker.simulator.whatif.Outset;
import io.stoker.simulator.whatif.RecordedLoad;
import io.stoker.simulator.whatif.Surroundings;
import java.io.BufferedInputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The cluster that a what-if begins with, and the jobs that come.
///
/// @param load the jobs to come, for people
record WhatIfSource(Outset outset, String load) {

    private static final long DAY_MILLIS = 86_400_000;
    private static final String JOURNAL = "journal:";

    static WhatIfSource of(Arguments arguments, Session session) {
        Optional<Path> data = arguments.text("--data-dir").map(session::path);
        String load = arguments.text("--load").orElse("none");
        if (arguments.has("--since")) {
            if (data.isEmpty() || arguments.has("--load")) {
                throw CliFailure.usage(
                        "--since replays the jobs of a journal: it requires --data-dir and cannot be combined with --load");
            }
            return since(data.get(), span(arguments, "--since").orElse(DAY_MILLIS));
        }
        if (load.equals("none") && arguments.has("--for")) {
            throw CliFailure.usage("--for needs --load forecast or --load journal:DIR");
        }
        StateImage image = data.map(WhatIfSource::last).orElseGet(() -> live(arguments, session));
        // A live cluster has gone on since its last command.
        long now =
                data.isPresent()
                        ? image.lastAt()
                        : Math.max(image.lastAt(), System.currentTimeMillis());
        return loaded(image, now, load, span(arguments, "--for"), session);
    }

    /// {@return the same among machines that behave so}
    ///
    /// @param values by the keys of experiments
    WhatIfSource among(Map<String, String> values, Session session) {
        Map<String, String> read = new TreeMap<>(values);
        boolean own = read.remove("failures", "own");
        List<NodeSpec> nodes = outset.image().nodes().stream().map(NodeImage::spec).toList();
        List<String> notices = new ArrayList<>();
        Surroundings surroundings =
                new SurroundingsReader(SimulateVerb.traces(session), session.workingDirectory())
                        .read("--world", read, nodes, notices);
        notices.forEach(notice -> session.say("note: " + notice));
        if (own) {
            surroundings = surroundings.withFailures(FaultHistory.of(outset.image(), outset.now()));
        }
        return new WhatIfSource(outset.with(surroundings), load);
    }

    private static WhatIfSource loaded(
            StateImage image, long now, String load, Optional<Long> lasts, Session session) {
        if (load.equals("none")) {
            return new WhatIfSource(Outset.of(image, now, Load.NONE), "none");
        }
        if (load.equals("forecast")) {
            LoadForecast forecast =
                    LoadForecast.of(
                            image, now, lasts.map(OptionalLong::of).orElse(OptionalLong.empty()));
            String words =
                    "%.0f an hour for %s, like the %d of the last %s"
                            .formatted(
                                    forecast.recent().size() * 3_600_000.0 / forecast.overMillis(),
                                    CellText.age(forecast.lastsMillis() / 1_000),
                                    forecast.recent().size(),
                                    CellText.age(forecast.overMillis() / 1_000));
            return new WhatIfSource(Outset.of(image, now, forecast), words);
        }
        if (load.startsWith(JOURNAL)) {
            return recorded(image, now, load.substring(JOURNAL.length()), lasts, session);
        }
        throw CliFailure.usage(
                "--load: expected none, forecast or journal:DIR, found %s".formatted(load));
    }

    private static WhatIfSource recorded(
            StateImage image, long now, String name, Optional<Long> lasts, Session session) {
        RecordedLoad recorded = new RecordedLoad();
        ClusterState end = replayed(session.path(name), recorded::happened).state();
        Load load = recorded.later(now - recorded.firstAt(now), lasts.orElse(DAY_MILLIS));
        List<JobImage> known = new ArrayList<>(image.jobs());
        known.addAll(end.image().jobs());
        Outset outset = new Outset(image, now, RunTimeHistory.of(known), Map.of(), load);
        return new WhatIfSource(
                outset, "%d, as the journal in %s has them".formatted(load.jobs(0).size(), name));
    }

    static StateImage live(Arguments arguments, Session session) {
        return Servers.client(arguments, session)
                .state(body -> {
                    try {
                        return SnapshotCodec.read(new BufferedInputStream(body, 1 << 16));
                    } catch (MalformedException other) {
                        throw new CliFailure(
                                ExitCode.FAILURE,
                                "the controller's state cannot be read: %s; use the `stoker` of its version"
                                        .formatted(other.getMessage()));
                    }
                });
    }

    private static StateImage last(Path data) {
        return replayed(data, (_, _, _) -> {}).state().image();
    }

    /// The state as it was, and from there on the jobs that really came, with their run times.
    private static WhatIfSource since(Path data, long sinceMillis) {
        long end = replayed(data, (_, _, _) -> {}).state().lastAt();
        Past past = new Past(end - sinceMillis);
        replayed(data, past::happened);
        StateImage image =
                past.image.orElseThrow(() ->
                        new CliFailure(
                                ExitCode.FAILURE,
                                "--since: the journal in %s has no events".formatted(data)));
        Load load = past.rest.isEmpty() ? Load.NONE : past.rest.later(0, Long.MAX_VALUE / 2);
        Outset outset =
                new Outset(
                        image,
                        image.lastAt(),
                        RunTimeHistory.of(image.jobs()),
                        past.rest.runMillis(),
                        load);
        return new WhatIfSource(
                outset, "the %d that came after that, as recorded".formatted(load.jobs(0).size()));
    }

    /// Takes a copy of the state at a time, and notes what came later.
    private static final class Past {
        private final long forkAt;
        private final RecordedLoad rest = new RecordedLoad();
        private Optional<StateImage> image = Optional.empty();

        Past(long forkAt) {
            this.forkAt = forkAt;
        }

        void happened(long at, Event event, ClusterState state) {
            if (image.isEmpty() && at >= forkAt) {
                image = Optional.of(state.image());
            } else if (image.isPresent() && image.get().appliedIndex() < state.appliedIndex()) {
                rest.happened(at, event, state);
            }
        }
    }

    private static JournalReplay replayed(Path data, JournalReplay.Watcher watcher) {
        try {
            JournalReplay replay = JournalReplay.of(data, watcher);
            if (replay.stuck().isPresent()) {
                throw new CliFailure(
                        ExitCode.FAILURE,
                        "the journal in %s: %s".formatted(data, replay.stuck().get()));
            }
            return replay;
        } catch (JournalException refused) {
            throw new CliFailure(ExitCode.FAILURE, String.valueOf(refused.getMessage()));
        }
    }

    static Optional<Long> span(Arguments arguments, String option) {
        return arguments
                .text(option)
                .map(text -> {
                    try {
                        return Math.max(1, Spans.millis(text));
                    } catch (IllegalArgumentException wrong) {
                        throw CliFailure.usage(option + ": " + wrong.getMessage());
                    }
                });
    }
}
