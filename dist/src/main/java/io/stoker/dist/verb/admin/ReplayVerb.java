package io.stoker.dist.verb.admin;

import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.model.text.Plural;
import io.stoker.raft.JournalReplay;
import io.stoker.raft.api.JournalException;
import io.stoker.spec.json.Json;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker replay`: applies a stopped controller's journal again and compares the states.
public final class ReplayVerb extends NamedVerb {

    public ReplayVerb() {
        super(
                "replay",
                Group.DEVELOPMENT,
                "Replay a stopped controller's journal and verify each snapshot.",
                List.of("stoker replay ~/.local/share/stoker", "stoker replay backup -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec, "DATA_DIR", "Data directory of a stopped controller, or a copy; only read.");
        Options.output(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String directory = arguments.only("data directory");
        JournalReplay replay;
        try {
            replay = JournalReplay.of(session.path(directory), (_, _, _) -> {});
        } catch (JournalException refused) {
            throw new CliFailure(ExitCode.FAILURE, String.valueOf(refused.getMessage()));
        }
        Listing.printDocument(
                session,
                Listing.format(arguments),
                json(directory, replay),
                () -> print(replay, session));
        replay.damage().forEach(session::say);
        replay.skipped().forEach(session::say);
        replay.stuck().ifPresent(why -> session.say(session.errInk().red("stopped: ") + why));
        return replay.same() && replay.damage().isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private static void print(JournalReplay replay, Session session) {
        String from =
                replay.startedAfter() == 0
                        ? "from the start"
                        : "from the snapshot after command %d".formatted(replay.startedAfter());
        session.out()
                .printf(
                        "commands  %d in %s, %s; %s%n",
                        replay.commands(),
                        Plural.of(replay.entries(), "entry", "entries"),
                        from,
                        Plural.of(replay.events(), "event"));
        if (replay.commands() > 0) {
            long until = replay.state().lastAt();
            session.out()
                    .printf(
                            "time      %s to %s (%s)%n",
                            time(replay.firstAt()),
                            time(until),
                            CellText.age((until - replay.firstAt()) / 1_000));
        }
        for (JournalReplay.Compared each : replay.compared()) {
            session.out()
                    .printf(
                            "%-8s  after command %d: %s%n",
                            each.what(),
                            each.command(),
                            each.difference()
                                    .map(what -> session.ink().red("differs") + ", " + what)
                                    .orElse("same state " + each.stateHash().substring(0, 12)));
        }
        if (replay.compared().isEmpty()) {
            session.out()
                    .println(
                            "          nothing to compare with: there is no later snapshot, and no controller shut down cleanly");
        }
        session.out().println("state     " + replay.stateHash());
    }

    private static String time(long at) {
        return Spans.time(Instant.ofEpochMilli(at));
    }

    private static Json json(String directory, JournalReplay replay) {
        Map<String, Json> members = new LinkedHashMap<>();
        members.put("kind", Json.of("Replay"));
        members.put("directory", Json.of(directory));
        members.put("startedAfterCommand", Json.of(replay.startedAfter()));
        members.put("entries", Json.of(replay.entries()));
        members.put("commands", Json.of(replay.commands()));
        members.put("events", Json.of(replay.events()));
        boolean any = replay.commands() > 0;
        members.put("from", any ? instant(replay.firstAt()) : Json.NULL);
        members.put("until", any ? instant(replay.state().lastAt()) : Json.NULL);
        members.put(
                "compared",
                new Json.Arr(replay.compared().stream().map(ReplayVerb::json).toList()));
        members.put("stuck", replay.stuck().map(Json::of).orElse(Json.NULL));
        members.put("stateHash", Json.of(replay.stateHash()));
        members.put("same", Json.of(replay.same()));
        return new Json.Obj(members);
    }

    private static Json instant(long at) {
        return Json.of(Instant.ofEpochMilli(at).toString());
    }

    private static Json json(JournalReplay.Compared each) {
        Map<String, Json> members = new LinkedHashMap<>();
        members.put("with", Json.of(each.what()));
        members.put("command", Json.of(each.command()));
        members.put("stateHash", Json.of(each.stateHash()));
        members.put("replayedHash", Json.of(each.replayedHash()));
        members.put("difference", each.difference().map(Json::of).orElse(Json.NULL));
        return new Json.Obj(members);
    }
}
