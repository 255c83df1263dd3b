package io.stoker.agent.process;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.protocol.proto.RankState;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Reads what the ranks of one silent worker publish in `$STOKER_RANK_STATE_DIR`. The files are the
/// job's.
final class RankStates {
    private static final int MAX_BYTES = 16 << 10;
    private static final int MAX_RANKS = 128;

    private record Beat(String text, long since) {}

    private final Map<Integer, Beat> beats = new HashMap<>();

    /// {@return the states by the ranks' index; none if one is malformed}
    ///
    /// @param frozenMillis after which a rank whose file stays the same counts as frozen
    List<RankState> read(WorkerDirectory directory, long now, long frozenMillis) {
        var states = new ArrayList<RankState>();
        try {
            UserFiles files = directory.files();
            for (int index = 0; index <= MAX_RANKS; index++) {
                Path file =
                        directory
                                .temporary()
                                .resolve(WorkerEnvironment.RANK_STATES, index + ".json");
                if (!files.exists(file)) {
                    return states;
                }
                String text = files.text(file, MAX_BYTES);
                Beat beat =
                        beats.merge(
                                index,
                                new Beat(text, now),
                                (old, next) -> old.text().equals(text) ? old : next);
                states.add(
                        parse(JsonReader.read(text))
                                .setFrozen(now - beat.since() >= frozenMillis)
                                .build());
            }
        } catch (IOException | RuntimeException malformed) {
            beats.clear();
        }
        return List.of();
    }

    private static RankState.Builder parse(Json json) {
        RankState.Builder state =
                RankState.newBuilder()
                        .setStep(json.at("step").whole())
                        .setInPhase(!json.at("phase").text().isEmpty());
        json.at("collectives")
                .fields()
                .forEach((group, count) ->
                        state.putCollectives(
                                UUID.nameUUIDFromBytes(group.getBytes(StandardCharsets.UTF_8))
                                        .getMostSignificantBits(),
                                count.whole()));
        return state;
    }
}
