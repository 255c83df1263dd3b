package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.model.edge.FileTree;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The whole thing: a real process, real jobs, kill -9.
class UpIT {
    @TempDir private Path folder;

    @Test
    void runsRealJobsAndGoesOnAfterKill() throws Exception {
        Files.writeString(
                folder.resolve("job.yaml"),
                "name: hello\ngpus: 1\nrun: [sh, -c, 'echo hi from rank $STOKER_RANK']\n");
        try (LiveProcess up =
                LiveProcess.start("up", folder, "--data-dir", "data", "--gpus", "4")) {
            Shell shell = up.shell();

            Shell.Ran ran =
                    shell.run(
                            "run",
                            "--gpus",
                            "1",
                            "--",
                            "sh",
                            "-c",
                            "echo out; echo err >&2; exit 5");
            assertThat(ran.code()).as(ran.err()).isEqualTo(5);
            assertThat(ran.out()).isEqualTo("out\n");
            assertThat(ran.err()).contains("err\n");

            assertThat(shell.run("submit", "job.yaml", "--wait").code()).isZero();
            assertThat(shell.run("logs", "2").out()).contains("hi from rank 0");

            String id =
                    shell.run("submit", "--parsable", "--gpus", "2", "--", "sleep", "600")
                            .out()
                            .strip();
            String held = shell.run("submit", "--parsable", "--", "true").out().strip();
            assertThat(shell.run("jobs", "-a", "-o", "name").out()).contains("job/" + id);

            up.killAndRestart();

            assertThat(shell.run("job", held, "-o", "json").code()).isZero();
            assertThat(shell.run("jobs", "-a", "-o", "name").out().lines()).hasSize(4);
            assertThat(shell.run("cancel", id).code()).isZero();
            assertThat(shell.run("why", id).out()).contains("CANCELLED");
            assertThat(shell.run("nodes").out()).contains("virtual");
            assertThat(shell.run("replay", "data").err()).contains("in use by another");
            Shell.Ran whatIf = shell.run("whatif", "--set", "order=sjf", "--add-nodes", "1");
            assertThat(whatIf.code()).as(whatIf.err()).isZero();
            assertThat(whatIf.out()).contains("as it is", "order=sjf", "+1 node", "wait, mean");
            Shell.Ran failing =
                    shell.run("whatif", "--failures", "llama3", "--failure-factor", "2");
            assertThat(failing.code()).as(failing.err()).isZero();
            assertThat(failing.out()).contains("failures x 2", "work lost");
            assertThat(failing.err()).contains("as in the profile llama3");
            Shell.Ran backup = shell.run("backup", "live.backup");
            assertThat(backup.out()).as(backup.err()).contains("Saved 4 jobs, 1 node ");
            assertThat(Files.getPosixFilePermissions(folder.resolve("live.backup")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(up.stop()).isZero();

            Shell.Ran replayed = shell.run("replay", "data");
            assertThat(replayed.code()).as(replayed.out()).isZero();
            assertThat(replayed.out())
                    .as("%s", Files.readString(folder.resolve("data/logs/up.log")))
                    .contains("stop      after command", "same state");
            Shell.Ran past =
                    shell.run("whatif", "--data-dir", "data", "--since", "1h", "-o", "json");
            assertThat(past.code()).as(past.err()).isZero();
            assertThat(past.out()).contains("as recorded", "\"waitSeconds.mean\"");
            assertThat(shell.run("backup", "cold.backup", "--data-dir", "data").code()).isZero();
            Path history = folder.resolve("data/history/history.db");
            Path aside = Files.move(history, folder.resolve("history.db"));
            Shell.Ran lacking = shell.run("backup", "lacking.backup", "--data-dir", "data");
            assertThat(lacking.err()).contains("the backup lacks the history");
            assertThat(lacking.code()).isOne();
            Files.move(aside, history);
            assertThat(shell.run("restore", "cold.backup", "--data-dir", "data").err())
                    .contains("expected an empty directory");
            Shell.Ran restored = shell.run("restore", "cold.backup", "--data-dir", "restored");
            assertThat(restored.code()).as(restored.err()).isZero();
            assertThat(shell.run("token", "resume", "--all", "--data-dir", "restored").code())
                    .isZero();
        }
        try (LiveProcess again =
                LiveProcess.start("up", folder, "--data-dir", "restored", "--gpus", "4")) {
            Shell shell = again.shell();
            assertThat(shell.run("jobs", "-a", "-o", "name").out().lines()).hasSize(4);
            assertThat(shell.run("submit", "job.yaml", "--wait").code()).isZero();
        }
    }

    @Test
    void letsInWhoHasTheTokenOfItsFirstStart() throws Exception {
        try (LiveProcess up =
                LiveProcess.start("up", folder, "--data-dir", "data", "--gpus", "1")) {
            Path file = folder.resolve("data/token");
            Shell stranger = new Shell(folder).set("STOKER_SERVER", up.url());
            String first = Files.readString(file).strip();

            assertThat(stranger.run("jobs").code()).isEqualTo(ExitCode.NOT_ALLOWED);
            assertThat(
                            stranger.set("STOKER_DATA_DIR", file.getParent().toString())
                                    .run("jobs")
                                    .code())
                    .isZero();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            assertThat(up.shell().run("token", "rotate").code()).isZero();
            assertThat(Files.readString(file).strip()).startsWith("stoker_").isNotEqualTo(first);
            up.killAndRestart();
            assertThat(up.shell().run("token", "list").out().lines()).hasSize(2);
            Shell old = new Shell(folder).set("STOKER_SERVER", up.url()).set("STOKER_TOKEN", first);
            assertThat(old.run("jobs").err()).contains("revoked");
            String ada = up.shell().run("token", "create", "ada", "--role", "viewer").out().strip();
            Shell adas = new Shell(folder).set("STOKER_SERVER", up.url()).set("STOKER_TOKEN", ada);
            assertThat(adas.run("jobs").code()).isZero();
            assertThat(adas.run("submit", "--", "true").code()).isEqualTo(ExitCode.NOT_ALLOWED);
            String ask =
                    "curl -s -H \"Authorization: Bearer $(cat $STOKER_TOKEN_FILE)\" $STOKER_API/api/v1/identity; env";
            String said = up.shell().run("run", "--gpus", "1", "--", "sh", "-c", ask).out();
            assertThat(said).contains("\"role\":\"submitter\"").doesNotContain("stoker_job_");
            assertThat(up.shell().run("audit", "show").out())
                    .contains("POST /api/v1/tokens", "ada", "403");
            keepsSecretsOnTheNode(up.shell());
            assertThat(up.shell().run("audit", "verify", "data").out()).contains("intact");
        }
    }

    /// A value that a job gets stands in no other file, and in no command line.
    private void keepsSecretsOnTheNode(Shell shell) throws Exception {
        String value = "c4n4ry-of-the-node";
        String user = System.getProperty("user.name");
        Path secrets = Files.createDirectories(folder.resolve("data/agent/secrets/" + user));
        Files.writeString(secrets.resolve("hf"), value + "\n");
        Files.writeString(
                folder.resolve("secret.yaml"),
                """
                secrets: {HF_TOKEN: hf}
                run: |
                  echo "${#HF_TOKEN} letters"
                  printf %s "$HF_TOKEN" > p
                  cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' '\\n' | grep -c -f p || :
                  rm p
                """);

        Shell.Ran ran = shell.run("submit", "secret.yaml", "--wait", "--parsable");
        String said = shell.run("logs", ran.out().lines().findFirst().orElse("")).out();

        assertThat(said).as(ran.err()).contains(value.length() + " letters", "\n0");
        FileTree.forEachFile(
                folder.resolve("data"),
                (file, _) ->
                        assertThat(
                                        Files.readString(file, StandardCharsets.ISO_8859_1)
                                                .contains(value))
                                .as(file.toString())
                                .isEqualTo(file.endsWith(user + "/hf")));
    }

    @Test
    @Slow
    void demoRunsSimulatedJobsAndTakesFaults() throws Exception {
        try (LiveProcess demo = LiveProcess.start("demo", folder, "--real")) {
            String data = demo.awaitLine("  data ").strip().split(" +")[1];
            Shell shell = demo.shell();

            assertThat(
                            shell.run(
                                            "submit",
                                            "--realm",
                                            "simulated",
                                            "--gpus",
                                            "1",
                                            "--name",
                                            "a",
                                            "--",
                                            "x")
                                    .code())
                    .isZero();
            assertThat(awaitNodes(shell)).contains("sim-1", "sim-8");
            assertThat(shell.run("sim", "preset", "maximum").out()).contains("50");
            assertThat(shell.run("fault", "inject", "node:sim-3", "--for", "20s").code()).isZero();

            assertThat(shell.run("jobs", "--realm", "real").out()).contains("real-counter");
            demo.awaitLine("real: killed process ");
            assertThat(processesThatName(data)).isNotEmpty();
            assertThat(demo.stop()).isZero();
            assertThat(Path.of(data)).doesNotExist();
            // What guards a node looks twice a second whether its files are still there.
            TestWaits.await().untilAsserted(() -> assertThat(processesThatName(data)).isEmpty());
        }
    }

    private static List<String> processesThatName(String directory) {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .filter(line -> line.contains(directory))
                .toList();
    }

    /// Nodes register one after the other.
    private static String awaitNodes(Shell shell) {
        return TestWaits.await()
                .until(
                        () -> shell.run("nodes", "-o", "name").out(),
                        names -> names.lines().count() >= 9);
    }

    @Test
    void saysWhichSettingMovesTakenPort() throws Exception {
        try (ServerSocket taken =
                new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
            String said =
                    output(
                            "up",
                            "--http",
                            "127.0.0.1:" + taken.getLocalPort(),
                            "--raft",
                            FreePorts.nextAddress(),
                            "--agents",
                            FreePorts.nextAddress(),
                            "--data-dir",
                            folder.resolve("data").toString());

            assertThat(said).contains("--http").contains(Integer.toString(taken.getLocalPort()));
        }
    }

    @Test
    void refusesAddressesThatOthersCanReachWithoutTls() {
        Shell.Ran ran = new Shell(folder).run("up", "--http", "0.0.0.0:0", "--tls", "off");

        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains("http (flag --http): other machines can reach 0.0.0.0:0");
    }

    @Test
    void refusesDataDirectoryThatIsNoDirectory() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "x");

        Shell.Ran ran = new Shell(folder).run("up", "--data-dir", file.resolve("below").toString());

        assertThat(ran.code()).isEqualTo(ExitCode.FAILURE);
        assertThat(ran.err()).contains("cannot be written").contains("--data-dir");
    }

    private String output(String... words) throws Exception {
        List<String> command = LiveProcess.java(new ArrayList<>(List.of(words)));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().put("HOME", folder.toString());
        Process process = builder.start();
        String said =
                new String(
                        process.getInputStream().readAllBytes(),
                        java.nio.charset.StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(said).isIn(ExitCode.FAILURE, ExitCode.USAGE);
        return said;
    }

    @Test
    void aLostTokenIsReplacedAndRevoked() throws Exception {
        try (LiveProcess up =
                LiveProcess.start("up", folder, "--data-dir", "data", "--gpus", "1")) {
            Path file = folder.resolve("data/token");
            Shell finder =
                    new Shell(folder)
                            .set("STOKER_SERVER", up.url())
                            .set("STOKER_TOKEN", Files.readString(file).strip());
            Shell owner =
                    new Shell(folder).set("STOKER_SERVER", up.url()).set("STOKER_DATA_DIR", "data");
            Files.delete(file);

            assertThat(owner.run("token", "recover").out()).contains("has a new token");

            assertThat(owner.run("token", "list").out().lines()).hasSize(2);
            assertThat(finder.run("jobs").err()).contains("revoked", "stoker login");
        }
    }

    @Test
    void anUnusableGatewayAddressEndsAControllerBeforeItLeads() throws Exception {
        try (var taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
            String said =
                    output(
                            "controller",
                            "--data-dir=" + folder.resolve("data"),
                            "--http=127.0.0.1:0",
                            "--raft=127.0.0.1:0",
                            "--agents=127.0.0.1:0",
                            "--gateway=127.0.0.1:" + taken.getLocalPort());

            assertThat(said).contains("gateway port", "--gateway HOST:PORT");
            assertThat(folder.resolve("data/journal")).doesNotExist();
        }
    }
}
