package io.stoker.spec.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TextInputTest {
    private static String drawn(Random random, String letters) {
        var text = new StringBuilder("n:");
        int[] points = letters.codePoints().toArray();
        random.ints(random.nextInt(20_000), 0, points.length)
                .forEach(i -> text.appendCodePoint(points[i]));
        return text.toString();
    }

    @Seeded
    @Test
    void everyUnicodeEncodingReadsTheSame() throws IOException {
        var random = new Random(Seeds.of(1));
        for (int i = 0; i < 30; i++) {
            String text = drawn(random, "ab \né€語😀");
            for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
                assertThat(TextInput.decode(text.getBytes(charset))).isEqualTo(text);
                assertThat(TextInput.decode(("\uFEFF" + text).getBytes(charset))).isEqualTo(text);
            }
        }
    }

    @Seeded
    @Test
    void windowsTextReadsAsItWasTyped() throws IOException {
        var random = new Random(Seeds.of(2));
        for (int i = 0; i < 30; i++) {
            String text = drawn(random, "ab \néüÖ") + " 5 € é";
            assertThat(TextInput.decode(text.getBytes(Charset.forName("windows-1252"))))
                    .isEqualTo(text);
        }
    }

    @Test
    void binaryIsRefused() {
        assertThatThrownBy(() -> TextInput.decode(new byte[] {0x7F, 'E', 'L', 'F', 2, 0, 0}))
                .isInstanceOf(CharacterCodingException.class);
    }

    @Seeded
    @Test
    void aGuardedCellIsNoFormulaAndReadsBack() {
        var random = new Random(Seeds.of(3));
        for (int i = 0; i < 5_000; i++) {
            var text = new StringBuilder();
            random.ints(random.nextInt(6), 0, 9)
                    .forEach(at -> text.append("'=+-@ a1\t".charAt(at)));
            String cell = CsvText.guard(text.toString());
            assertThat(cell).doesNotMatch("\\s*([=@].*|[+-].*a.*)");
            assertThat(CsvText.unguard(cell)).isEqualTo(text.toString());
        }
        assertThat(CsvText.field("-1.5")).isEqualTo("-1.5");
        assertThat(CsvText.field("=A1,\"b\"")).isEqualTo("\"'=A1,\"\"b\"\"\"");
    }
}
