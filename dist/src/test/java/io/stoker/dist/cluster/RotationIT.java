package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.TlsLab.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `stoker certs rotate` while a job runs.
@Slow
class RotationIT {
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

    private String authorities(String controller) {
        return lab.run(controller, "certs", "export-ca");
    }

    private void awaitTrusts(String file, String authorities) {
        await().untilAsserted(() -> assertThat(folder.resolve(file)).hasContent(authorities));
    }

    @Test
    void jobsClientsAndBackupsFollow() throws Exception {
        Shell inside = lab.job("c1");
        String old = authorities("c1");
        Path users = Files.writeString(folder.resolve("users.pem"), old);

        assertThat(lab.run("c1", "certs", "rotate")).startsWith("rotated");

        String next = authorities("c1");
        assertThat(next).doesNotContain(old);
        for (String file :
                List.of("n1/keys/node/ca.pem", "n1/agent/bin/.api-ca.pem", "c1.sock.pem")) {
            awaitTrusts(file, next);
        }
        assertThat(inside.run("job", "1").out()).containsIgnoringCase("running");
        assertThat(lab.run("c1", "exec", "1", "--", "echo", "in")).contains("in");
        lab.shell("c1").run("jobs", "--ca", users.toString());
        assertThat(users).hasContent(next);

        lab.run("c1", "backup", "saved", "--authority");
        lab.stop("c1");
        Files.move(lab.data("c1"), lab.data("lost"));
        Files.createDirectories(lab.data("c1").resolve(".config/stoker"));
        lab.run("c1", "restore", "saved", "--data-dir", "c1");
        lab.run("c1", "token", "resume", "--all", "--data-dir", "c1");
        lab.controller("c1");
        assertThat(lab.job("c1").run("jobs").code()).isZero();
        assertThat(authorities("c1")).isEqualTo(next);
    }

    @Test
    void waitsAcrossRestartsForAControllerAndANodeThatAreAway() throws Exception {
        Optional<String> token = lab.token("c1", "--controller");
        lab.controller("c2", token);
        lab.controller("c3", lab.token("c1", "--controller"));
        Shell inside = lab.job("c1");
        String old = authorities("c1");
        lab.stop("n1");
        lab.stop("c3");

        assertThat(lab.run("c2", "certs", "rotate"))
                .contains("not finished", "controller c3, node n1");
        lab.stop("c2");
        lab.controller("c3");
        lab.controller("c2");
        assertThat(lab.doctor("c1").out()).contains("the old one is still trusted", "node n1");
        lab.agent("n1", Optional.empty());

        await().until(() -> !authorities("c1").contains(old));
        for (String file : List.of("c2/ca/ca.pem", "c3/ca/ca.pem", "n1/keys/node/ca.pem")) {
            awaitTrusts(file, authorities("c1"));
        }
        lab.stop("c2");
        lab.controller("c2", token);
        lab.stop("c1");
        await().untilAsserted(() ->
                assertThat(inside.run("job", "1").out()).containsIgnoringCase("running"));
    }

    @Test
    void doesNotWaitForARevokedNode() throws Exception {
        lab.job("c1");
        lab.stop("n1");
        lab.run("c1", "certs", "delete", "n1");

        assertThat(lab.run("c1", "certs", "rotate")).startsWith("rotated");
    }

    @Test
    void nodeThatMissedAForcedRotationIsToldToJoinAgain() throws Exception {
        lab.job("c1");
        lab.stop("n1");

        assertThat(lab.run("c1", "certs", "rotate", "--force"))
                .contains("must join again", "node n1", "rotated");

        assertThat(lab.doctor("n1").out())
                .contains("rotated while this machine was away", "certs join --name n1");
        lab.agent("n1", lab.token("c1", "--name", "n1"));
        assertThat(lab.job("c1").run("jobs").code()).isZero();
    }
}
