package io.stoker.server.http.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.http.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResumedDownloadTest {

    /// `!` stands for a download that breaks off.
    @ParameterizedTest
    @CsvSource({
        "ab! abcd,abcd",
        "! ab,ab",
        "ab! ab,ab",
        "ab! abc! abcd,abcd",
        "abc! a! abcd,abcd",
        "ab! xbcd,ab!",
        "ab! a,ab!",
        "a! ab! abc! abcd,abc!"
    })
    void theCallerGetsOneWholeVersionOrAFailure(String tries, String expected) {
        var sources = Stream.of(tries.split(" ")).map(ResumedDownloadTest::source).iterator();
        var out = new ByteArrayOutputStream();
        try {
            ResumedDownload.of(sources.next(), sources::next).writer().write(out);
        } catch (IOException aborted) {
            out.write('!');
        }
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo(expected);
    }

    private static Reply.Live source(String text) {
        return Reply.attachment(
                "file",
                out -> {
                    out.write(text.replace("!", "").getBytes(StandardCharsets.UTF_8));
                    if (text.endsWith("!")) {
                        throw new IOException("broken");
                    }
                });
    }
}
