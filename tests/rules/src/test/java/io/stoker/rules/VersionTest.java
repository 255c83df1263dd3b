package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.Version;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The build takes the version from `pom.xml`. Files that are used without the build repeat it.
class VersionTest {

    @ParameterizedTest
    @CsvSource({
        "pom.xml, <revision>%s</revision>",
        "deploy/helm/stoker/Chart.yaml, version: %s",
        "examples/custom-executor/pom.xml, <artifactId>stoker-agent</artifactId><version>%s<",
        "examples/library/pom.xml, <artifactId>stoker-dist</artifactId><version>%s<",
        "python/stoker/__init__.py, __version__ = \"%s\"",
        "CHANGELOG.md, ## %s"
    })
    void namesTheVersionOfTheBuild(String file, String text) {
        assertThat(Tidy.repository().resolve(file))
                .content()
                .contains(text.formatted(Version.NUMBER));
    }
}
