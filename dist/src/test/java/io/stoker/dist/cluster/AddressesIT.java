package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.TlsLab.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.dist.Shell;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nobody depends on the address of the day of joining, and `doctor` names what does not answer.
@Slow
class AddressesIT {
    @TempDir private Path folder;
    private TlsLab lab;

    @BeforeEach
    void start() {
        lab = new TlsLab(folder);
        lab.controller("c1");
        lab.agent("n1", lab.token("c1"));
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    private void grow() {
        lab.controller("c2", lab.token("c1", "--controller"));
        lab.controller("c3", lab.token("c1", "--controller"));
    }

    private void awaitKnown(String file, String address) {
        await().untilAsserted(() -> assertThat(folder.resolve(file)).content().contains(address));
    }

    @Test
    void runningJobRestartedAgentAndLocalUsersOutliveTheFirstController() throws Exception {
        Shell inside = lab.job("c1");
        grow();
        for (String file :
                List.of("n1/agent/bin/.api-servers", "c1/controllers", "c1.sock.controllers")) {
            awaitKnown(file, lab.url("c3"));
        }
        awaitKnown("n1/agent/controllers", lab.address("c3", Setting.AGENTS));

        lab.stop("c1");
        lab.stop("n1");
        lab.agent("n1", Optional.empty());

        assertThat(inside.run("job", "1").out()).containsIgnoringCase("running");
        assertThat(lab.job("c1").run("jobs").code()).isZero();
        assertThat(
                        new Shell(folder)
                                .set("STOKER_SIGN_IN_SOCKET", folder.resolve("c1.sock").toString())
                                .run("jobs")
                                .err())
                .contains("is down", lab.url("c2"));
        assertThat(lab.doctor("c2").out())
                .contains("no answer from c1 at " + lab.address("c1", Setting.HTTP));
    }

    @Test
    void jobsFollowASingleControllerThatMoves() throws Exception {
        Shell inside = lab.job("c1");
        lab.stop("c1");
        lab.stop("n1");
        lab.place("c1");
        lab.controller("c1");

        lab.agent("n1", "c1");

        assertThat(lab.job("c1").run("jobs").code()).isZero();
        assertThat(inside.run("jobs").code()).isZero();
        lab.stop("n1");
        assertThat(lab.doctor("n1").out())
                .as("without the setting")
                .contains(lab.address("c1", Setting.AGENTS) + " accepts this node");
    }

    @Test
    void oneOfThreeControllersAnnouncesItsNewAddresses() throws Exception {
        grow();
        lab.stop("c3");
        lab.place("c3");

        lab.controller("c3");

        awaitKnown("n1/agent/controllers", lab.address("c3", Setting.AGENTS));
        awaitKnown("n1/agent/bin/.api-servers", lab.url("c3"));
    }

    @Test
    void controllerWithTlsStartsWhereTheHostNameDoesNotResolve() throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        var builder =
                new ProcessBuilder(
                                LiveProcess.java(
                                        List.of(
                                                "controller",
                                                "--tls",
                                                "on",
                                                "--data-dir",
                                                lab.data("alone").toString(),
                                                "--http",
                                                FreePorts.nextAddress(),
                                                "--raft",
                                                FreePorts.nextAddress(),
                                                "--agents",
                                                FreePorts.nextAddress())))
                        .redirectErrorStream(true);
        builder.environment().put("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
        builder.environment().put("HOME", folder.toString());
        Process controller = builder.start();
        try {
            assertThat(controller.inputReader().lines().anyMatch(line -> line.contains("is up")))
                    .isTrue();
        } finally {
            controller.destroyForcibly().waitFor();
        }
    }

    @Test
    void doctorChecksEachRoleAndNamesAddressAndCause() throws Exception {
        lab.job("c1");
        assertThat(lab.doctor("n1").out())
                .contains("accepts this node", "valid until", "clock skew", "cgroups")
                .doesNotContain("port http");
        assertThat(lab.doctor("c1").out())
                .contains("authority", "none of 1 is down")
                .doesNotContain("port http", "cgroups", "gpus");

        lab.stop("n1");
        lab.run(
                "c1",
                "submit",
                Files.writeString(folder.resolve("s.yaml"), "{kind: Service, name: s, run: 'true'}")
                        .toString());
        await().untilAsserted(() ->
                assertThat(lab.doctor("c1").out()).contains("down: n1", "no gateway"));

        lab.stop("c1");
        String address = lab.address("c1", Setting.AGENTS);
        Shell.Ran refused = lab.doctor("n1");
        assertThat(refused.code()).isOne();
        assertThat(refused.out()).containsPattern(address + ": .*Connection refused");
        assertThat(lab.doctor("c1").out()).contains("no controller at " + lab.url("c1"));

        Files.move(lab.data("c1"), lab.data("old"));
        lab.controller("c1");
        assertThat(lab.doctor("n1").out()).contains(address + ": it belongs to another cluster");
    }
}
