package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.key.TokenScope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// The Java API of every release stays: removals and changes fail, additions pass. A release adds
/// `tests/rules/target/released-api.txt` to the resources, under a name of its own in `RELEASES`.
class ReleasedApiTest {

    private static final Path RULES = Tidy.repository().resolve("tests/rules");

    /// Stands for a released interface.
    public interface Sample {
        int size(List<String> names);

        default void close() {}
    }

    private static final String SAMPLE = ReleasedApi.describe(Sample.class);

    @ParameterizedTest
    @FieldSource("io.stoker.rules.ReleasedApi#RELEASES")
    void theReleasedApiIsUnchanged(String file) throws IOException {
        Files.write(
                RULES.resolve("target/released-api.txt"),
                ReleasedApi.describeAll(ReleasedApi.STABLE_FROM_NEXT_RELEASE));
        List<String> released = ReleasedApi.read(file);

        assertThat(released).isNotEmpty();
        assertThat(released.stream().flatMap(line -> ReleasedApi.breaks(line).stream())).isEmpty();
    }

    @Test
    void aReleaseFreezesOnlyTheListedTypesAndThoseWithinThem() {
        assertThat(ReleasedApi.describeAll(List.of(TokenScope.class)))
                .map(line -> line.substring(0, line.indexOf(';')))
                .containsExactlyInAnyOrder(
                        TokenScope.class.getName(),
                        TokenScope.Kind.class.getName(),
                        TokenScope.Grant.class.getName());
    }

    @Test
    void anAddedDefaultMethodPasses() {
        assertThat(SAMPLE).contains("; void close()");
        assertThat(ReleasedApi.breaks(SAMPLE.replace("; void close()", ""))).isEmpty();
    }

    @Test
    void aRemovedTypeOrChangedMemberFails() {
        assertThat(ReleasedApi.breaks("io.stoker.model.Gone; class"))
                .containsExactly("io.stoker.model.Gone: removed, or no longer public");
        assertThat(ReleasedApi.breaks(SAMPLE.replace("close()", "close(int)")))
                .singleElement()
                .asString()
                .endsWith("removed or changed: void close(int)");
    }

    @Test
    void anAddedAbstractMethodFails() {
        assertThat(ReleasedApi.breaks(SAMPLE.replace("; abstract int size(List<String>)", "")))
                .singleElement()
                .asString()
                .endsWith("implementers lack: abstract int size(List<String>)");
    }
}
