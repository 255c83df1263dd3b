package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.client.wire.ServerClient;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.spec.json.Json;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The charts' curves outlive their controller.
@Slow
class CurvesIT {
    private static final String FILE = "curves.json.gz";

    @TempDir private Path folder;

    private ServerClient client(LiveProcess asked) throws IOException {
        return new ServerClient(
                URI.create(asked.url()),
                Optional.of(Files.readString(folder.resolve("a/token")).strip()));
    }

    private List<Json> train(LiveProcess up) throws IOException {
        String script =
                "for s in 1 2 3; do stoker-notify progress --step $s --loss 0.$s; sleep 1; done";
        Shell.Ran ran = up.shell().run("run", "--", "sh", "-c", script);
        assertThat(ran.code()).as(ran.err()).isZero();
        List<Json> curves = curves(up);
        assertThat(curves).extracting(one -> one.at("name").text()).contains("loss", "step");
        return curves;
    }

    private List<Json> curves(LiveProcess asked) throws IOException {
        return client(asked).get("/api/v1/jobs/1/series").at("items").items();
    }

    private void awaitCurves(LiveProcess asked, List<Json> curves) {
        TestWaits.await().ignoreExceptions().until(() -> curves(asked), curves::equals);
    }

    @Test
    void aRestartAndARestoreKeepThem() throws Exception {
        List<Json> curves;
        try (var up = LiveProcess.start("up", folder, "--data-dir", "a")) {
            curves = train(up);
            Json sample =
                    TestWaits.await()
                            .until(
                                    () ->
                                            client(up)
                                                    .get("/api/v1/cluster/series")
                                                    .at("items")
                                                    .items(),
                                    all -> all.size() > 1)
                            .getFirst();
            up.stop();
            up.restart();
            awaitCurves(up, curves);
            assertThat(client(up).get("/api/v1/cluster/series").at("items").items())
                    .startsWith(sample);
            assertThat(up.shell().run("backup", "all.backup", "--authority").code()).isZero();
        }
        assertThat(new Shell(folder).run("restore", "all.backup", "--data-dir", "b").code())
                .isZero();
        assertThat(new Shell(folder).run("token", "resume", "--all", "--data-dir", "b").code())
                .isZero();
        try (var restored = LiveProcess.start("controller", folder, "--data-dir", "b")) {
            awaitCurves(restored, curves);
        }
    }

    @Test
    @Tag("system")
    void theNextLeaderHasThem() throws Exception {
        Files.writeString(Files.createDirectory(folder.resolve("b")).resolve(FILE), "damaged");
        try (var first = LiveProcess.start("up", folder, "--name", "a", "--data-dir", "a")) {
            List<Json> curves = train(first);
            try (var second =
                            LiveProcess.start(
                                    "controller",
                                    folder,
                                    "--name",
                                    "b",
                                    "--data-dir",
                                    "b",
                                    "--join",
                                    first.url());
                    var _ =
                            LiveProcess.start(
                                    "controller",
                                    folder,
                                    "--name",
                                    "c",
                                    "--data-dir",
                                    "c",
                                    "--join",
                                    first.url())) {
                TestWaits.await()
                        .ignoreExceptions()
                        .until(() -> hasLastLoss("b") && hasLastLoss("c"));
                first.kill();
                awaitCurves(second, curves);
            }
        }
    }

    private boolean hasLastLoss(String controller) throws IOException {
        try (InputStream in =
                new GZIPInputStream(
                        Files.newInputStream(folder.resolve(controller).resolve(FILE)))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).contains("\"loss\":0.3");
        }
    }
}
