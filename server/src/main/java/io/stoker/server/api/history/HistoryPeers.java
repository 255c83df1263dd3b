package io.stoker.server.api.history;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Frames;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.access.LocalTokens;
import io.stoker.server.api.tunnel.TunnelRoutes;
import io.stoker.server.history.Gap;
import io.stoker.server.history.HistoryCopy;
import io.stoker.server.history.HistoryDump;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.history.HistoryUnavailableException;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.pipeline.OtherControllers;
import io.stoker.server.port.Controller;
import io.stoker.server.port.Members;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// Both ends of the tunnel through which a controller copies another's history.
public record HistoryPeers(Controller controller, OtherControllers others)
        implements HistoryCopy.Source {
    static final String PATH = "/api/v1/history";

    private static final Duration MAX_COPY = Duration.ofMinutes(30);
    private static final int MAX_GAPS = 50;

    @Override
    public boolean fetch(List<Gap> gaps, long index, Path file) throws IOException {
        Members members = controller.members();
        String path =
                "%s?index=%d&gaps=%s"
                        .formatted(
                                PATH,
                                index,
                                gaps.stream()
                                        .limit(MAX_GAPS)
                                        .map(gap -> gap.fromAt() + "-" + gap.untilAt())
                                        .collect(Collectors.joining(",")));
        IOException failure = null;
        for (JournalStatus.Seen other :
                members.several() ? members.status().members() : List.<JournalStatus.Seen>of()) {
            JournalMember member = other.member();
            try {
                if (!member.name().equals(members.self())
                        && !member.http().isEmpty()
                        && fetch(member, path, file)) {
                    return true;
                }
            } catch (IOException failed) {
                failure = failed;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return false;
    }

    private boolean fetch(JournalMember member, String path, Path file) throws IOException {
        String token = LocalTokens.ofController(controller.views().access(), controller.now());
        try (Frames frames = Frames.over(others.tunnel(path, token, member))) {
            frames.closeAfter(MAX_COPY);
            if (frames.read().type() != Frames.Type.READY) {
                return false;
            }
            AtomicFile.secret(file).write(frames::receive);
            return true;
        }
    }

    static Reply send(Request request, HistoryReader history) {
        TunnelRoutes.requireUpgrade(request);
        LocalTokens.requireController(request.caller(), "copy the history");
        List<Gap> gaps = gaps(request.query().value("gaps").orElse(""));
        String index = request.query().value("index").orElse("0");
        if (!index.matches("\\d{1,18}")) {
            throw Problem.parameter("index", "expected a whole number, found " + index);
        }
        boolean better = HistoryCopy.improves(history.allGaps(), gaps);
        return new Reply.Served(other -> {
            try (Frames frames = Frames.over(other)) {
                frames.closeAfter(MAX_COPY);
                if (better) {
                    send(history, Long.parseLong(index), frames);
                }
                frames.write(Frames.Type.END);
                frames.drain();
            } catch (IOException | HistoryUnavailableException ended) {
                // The other controller asks again.
            }
        });
    }

    private static void send(HistoryReader history, long index, Frames frames) throws IOException {
        try (HistoryDump dump = history.dump()) {
            if (dump.image().appliedIndex() >= index) {
                frames.write(Frames.Type.READY);
                var out = new BufferedOutputStream(new DataFrames(frames), 1 << 16);
                dump.write(out);
                out.flush();
            }
        }
    }

    private static List<Gap> gaps(String text) {
        if (!text.matches(
                "\\d{1,15}-\\d{1,15}(,\\d{1,15}-\\d{1,15}){0,%d}".formatted(MAX_GAPS - 1))) {
            throw Problem.parameter(
                    "gaps",
                    "expected 1 to %d of FROM-UNTIL in epoch milliseconds, found %s"
                            .formatted(MAX_GAPS, text));
        }
        return Arrays.stream(text.split(",", -1))
                .map(one -> one.split("-", 2))
                .map(ends -> new Gap(Long.parseLong(ends[0]), Long.parseLong(ends[1])))
                .toList();
    }

    private static final class DataFrames extends OutputStream {
        private final Frames frames;

        DataFrames(Frames frames) {
            this.frames = frames;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            frames.copy(new ByteArrayInputStream(bytes, from, length), Frames.Type.DATA, () -> {});
        }
    }
}
