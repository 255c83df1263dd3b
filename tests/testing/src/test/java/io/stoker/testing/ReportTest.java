package io.stoker.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class ReportTest {

    static class Sample {
        @Test
        void passes() {
            assertThat(1).isOne();
        }

        @Test
        void fails() {
            throw new AssertionError("the cause");
        }

        @Test
        void lacksATool() {
            assumeTrue(false, "no tool");
        }
    }

    @Test
    void namesFailuresWithTheirCommandAndSkipsWithTheirReason() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();

        LauncherFactory.create(
                        LauncherConfig.builder()
                                .enableTestExecutionListenerAutoRegistration(false)
                                .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(Sample.class))
                                .build(),
                        new Report("some", new PrintStream(output, true, UTF_8)));

        assertThat(output.toString(UTF_8).lines())
                .contains(
                        "failure: Sample fails()",
                        "failure:   repeat: .ci/junit some Sample",
                        "failure:     java.lang.AssertionError: the cause",
                        "skipped: no tool (1 in Sample)",
                        "total: 1 1 1");
    }
}
