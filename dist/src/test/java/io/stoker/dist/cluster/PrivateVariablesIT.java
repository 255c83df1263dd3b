package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.model.edge.FileTree;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Passes marked values to jobs in every way, and searches all that the cluster has stored. Jobs
/// print them in capitals, so that their logs do not count.
@Slow
class PrivateVariablesIT {
    private static final String MARK = "c4n4ry";
    private static final String PRINT = "echo $A | tr a-z A-Z";

    @TempDir private Path folder;
    private Path data;
    private Shell shell;

    private String run(String words, String... more) {
        Shell.Ran ran =
                shell.run(
                        Stream.concat(Stream.of(words.split(" ")), Stream.of(more))
                                .toArray(String[]::new));
        assertThat(ran.code()).as(words + ": " + ran).isZero();
        return ran.out().strip();
    }

    private String printed(String options) {
        return run("run " + options + " -- sh -c", PRINT);
    }

    private void await(String job, String text) {
        TestWaits.await().until(() -> run("job " + job), shown -> shown.contains(text));
    }

    @Test
    void valuesReachTheirJobAndNothingElse() throws Exception {
        data = folder.resolve(".local/share/stoker");
        try (LiveProcess cluster = LiveProcess.start("up", folder, "--name", "n1")) {
            shell = cluster.shell().set("PATH", "/usr/bin:/bin").set("A", MARK + "-own");
            passInEveryWay();
            String first = run("submit --parsable --begin +1h --secret A -- sh -c", PRINT);
            Files.writeString(folder.resolve("job.yaml"), "held: true\nrun: " + PRINT);
            String second = run("submit --parsable job.yaml --secret A");
            String third = run("submit --parsable job.yaml --secret A");
            shell.set("A", MARK + "-later");
            assertThat(printed("--secret A")).isEqualTo("C4N4RY-LATER");
            run("release " + second);
            await(second, "COMPLETED");
            assertThat(run("logs " + second)).isEqualTo("C4N4RY-OWN");
            assertThat(run("job -o json " + second)).contains("privateEnv").doesNotContain(MARK);
            run("backup saved");
            cluster.stop();
            assertNothingStored();

            FileTree.delete(data.resolve("ca"));
            Files.delete(data.resolve("ca.secrets-checksum"));
            cluster.restart();
            await(first, "a lost key of private variables");
            run("release " + third);
            await(third, "submit the job again");
            assertThat(printed("--secret A")).isEqualTo("C4N4RY-LATER");
        }
    }

    @Test
    void aWebhookIsCalledAfterARestartAndItsUrlIsStoredNowhere() throws Exception {
        data = folder.resolve(".local/share/stoker");
        var calls = new LinkedBlockingQueue<String>();
        var hooks = HttpServer.create(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
        hooks.createContext(
                "/",
                call -> {
                    try (call) {
                        calls.add(call.getRequestURI().toString());
                        call.sendResponseHeaders(204, -1);
                    }
                });
        hooks.start();
        String host = "127.0.0.1:" + hooks.getAddress().getPort();
        String keys =
                "run: 'true', env: {STOKER_WEBHOOK_KEY: %s}, notify: {webhook: 'http://%s/%1$s?a'}"
                        .formatted(MARK, host);
        try (LiveProcess cluster =
                LiveProcess.start("up", folder, "--name", "n1", "--notify-hosts", host)) {
            shell = cluster.shell();
            for (String file :
                    List.of(
                            "{held: true, %s}",
                            "{name: flow, jobs: {one: {held: true, %s}}}",
                            "{name: leap, schedule: '0 0 29 2 *', %s}",
                            "{kind: Service, name: chat, replicas: 0, %s}")) {
                Files.writeString(folder.resolve("job.yaml"), file.formatted(keys));
                run("submit job.yaml");
            }
            cluster.stop();
            cluster.restart();
            run("release 1");
            assertThat(calls.poll(1, TimeUnit.MINUTES)).isEqualTo("/" + MARK + "?a");
            run("backup saved");
            cluster.stop();
            assertNothingStored();
        } finally {
            hooks.stop(0);
        }
    }

    private void passInEveryWay() throws IOException {
        Files.writeString(folder.resolve(".env"), "A=" + MARK + "-file\n");
        assertThat(printed("--env-file .env")).isEqualTo("C4N4RY-FILE");
        assertThat(printed("--export ALL")).isEqualTo("C4N4RY-OWN");
        assertThat(printed("-e A")).isEqualTo("C4N4RY-OWN");
        assertThat(printed("-e A=db://u:" + MARK + "@h")).isEqualTo("DB://U:C4N4RY@H");
        assertThat(run("compat slurm -- srun --export=ALL,A=" + MARK + " sh -c", PRINT))
                .isEqualTo("C4N4RY");

        Files.writeString(folder.resolve("inner.sh"), "#!/bin/sh\n" + PRINT + "; echo ${B-unset}");
        Files.writeString(
                folder.resolve("outer.sh"), "#!/bin/sh\nunset B\nsbatch -W -o inner inner.sh");
        shell.set("B", MARK);
        run("compat slurm -- sbatch -W outer.sh");
        assertThat(folder.resolve("inner")).hasContent("C4N4RY-OWN\nunset");
    }

    private void assertNothingStored() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            assertThat(
                            Stream.concat(files, Stream.of(folder.resolve("saved")))
                                    .filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(
                                            Files.readString(file, StandardCharsets.ISO_8859_1)
                                                    .contains(MARK))
                                    .as(file.toString())
                                    .isFalse());
        }
    }
}
