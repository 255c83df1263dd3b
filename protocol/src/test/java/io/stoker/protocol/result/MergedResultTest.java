package io.stoker.protocol.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MergedResultTest {
    private final SequencedMap<ResultLayer, ResultManifest> layers = new LinkedHashMap<>();

    private static ResultEntry.Builder file(String path, int attempt, long size) {
        return ResultEntry.newBuilder()
                .setKind(ResultEntry.Kind.FILE)
                .setPath(path)
                .setAttempt(attempt)
                .setSize(size);
    }

    private void add(int rank, ResultEntry.Builder... entries) {
        ResultManifest.Builder manifest = ResultManifest.newBuilder();
        Stream.of(entries).forEach(manifest::addEntries);
        var folder = ResultFolder.newBuilder().setRank(rank).setAttempt(layers.size());
        layers.put(ResultLayer.newBuilder().setFolder(folder).build(), manifest.build());
    }

    private List<String> visible() throws IOException {
        return MergedResult.visible(layers).items().stream()
                .map(item -> item.path() + "=" + item.entry().getSize())
                .toList();
    }

    @Test
    void aLaterAttemptReplacesAndDeletes() throws IOException {
        add(1, file("a", 2, 2), file("b", 2, 0).setKind(ResultEntry.Kind.REMOVED));
        add(0, file("a", 1, 1), file("b", 1, 1), file("c", 1, 1));

        assertThat(visible()).containsExactly("a=2", "c=1");
    }

    @Test
    void differentFilesOfOneAttemptAreAllKeptAndNamed() throws IOException {
        add(2, file("d/rows.csv", 1, 2), file("same", 1, 7));
        add(0, file("d/rows.csv", 1, 1), file("same", 1, 7), file("d/rows.rank-2.csv", 1, 3));

        assertThat(visible())
                .containsExactly(
                        "d=0",
                        "d/rows.csv=1",
                        "d/rows.rank-2.csv=3",
                        "d/rows.rank-2.rank-2.csv=2",
                        "same=7");
        assertThat(MergedResult.visible(layers).notes())
                .singleElement()
                .asString()
                .contains("d/rows.csv", "rank 2");
    }

    @Test
    void anOutputKeepsItsNameBeforeAFileBesideTheCode() throws IOException {
        add(0, file("m", 2, 2).setBeside(1), file("m", 1, 1));

        assertThat(visible()).containsExactly("m=1", "m.rank-0=2");
    }

    @Test
    void nothingLiesBelowALink() throws IOException {
        add(
                0,
                file("d", 1, 0).setKind(ResultEntry.Kind.LINK).setTarget("/etc"),
                file("d/passwd", 1, 1));

        assertThat(visible()).containsExactly("d=0", "d.rank-0=0", "d/passwd=1");
        assertThat(MergedResult.visible(layers).items().getFirst().is(ResultEntry.Kind.FOLDER))
                .isTrue();
    }

    @Test
    void aPathThatLeavesTheResultIsRefused() {
        for (String path :
                List.of("../a", "/a", "a//b", "", "\0%2e%2E", "\0..%2Fa", "\0a%00", "a\0")) {
            layers.clear();
            add(0, file(path, 1, 1));

            assertThatThrownBy(this::visible).as(path).hasMessageContaining("inside a result");
        }
    }

    @Test
    void aNameThatIsNoTextKeepsItsBytes() throws IOException {
        Path name = Path.of(URI.create("file:///caf%E9%20x")).getFileName();

        String text = ResultPaths.requireInside(ResultPaths.of(Path.of("d").resolve(name)));

        assertThat(ResultPaths.toPath(text).getFileName().toUri().getRawPath())
                .endsWith("/caf%E9%20x");
    }
}
