package io.stoker.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.client.Items;
import io.stoker.client.RecordJson;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PagedListingTest {
    public record Row(String name, List<Integer> sizes) {}

    public record Count(long total) {}

    public record Page(Count metadata, List<Row> items) {}

    private static final Listing<Row> LISTING =
            new Listing<>("row", Row::name, List.of(Listing.Column.left("NAME", Row::name)));

    private static Items<Row> page(int from, int to) {
        List<Row> rows =
                IntStream.range(from, to).mapToObj(i -> new Row("r" + i, List.of(i))).toList();
        return new Items<>(rows, RecordJson.write(new Page(new Count(9), rows)));
    }

    private static String printed(Consumer<Session> print) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        print.accept(
                new Session(
                        InputStream.nullInputStream(),
                        out,
                        out,
                        Terminal.NONE,
                        Map.of(),
                        Map.of(),
                        Path.of(".")));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void pagesPrintAsOneListDoesAndACutIsNamed() {
        for (OutputFormat format : OutputFormat.values()) {
            String paged =
                    printed(session -> {
                        var list = new PagedListing<>(LISTING, session, format);
                        List.of(page(0, 2), page(2, 4), page(4, 5)).forEach(list);
                        list.finish();
                    });

            assertThat(paged)
                    .isEqualTo(printed(session -> LISTING.print(session, format, page(0, 5))))
                    .contains("5 of 9 are shown");
        }
    }
}
