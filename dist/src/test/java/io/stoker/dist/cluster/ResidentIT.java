package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.TestWaits;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The launcher and the resident process, against a real cluster under TLS.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResidentIT {
    private Path folder;
    private LiveProcess cluster;
    private Installation installed;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        cluster = LiveProcess.start("up", folder, "--tls", "on", "--gpus", "2");
        installed = new Installation(folder);
        installed.variables.put("STOKER_SERVER", cluster.url().replace("http:", "https:"));
        installed.variables.put("GREETING", "grüß dich");
        bash(
                """
                mkdir 'sub dir'; echo '{run: "echo $GREETING", held: true}' >'sub dir/job.yaml'
                git init -q repository; touch repository/{sent,private}; echo private >ignored
                """);
    }

    @AfterAll
    void stop() throws Exception {
        try (LiveProcess running = cluster;
                Installation _ = installed) {
            bash("scancel --me");
            running.stop();
        }
    }

    private String bash(String line) throws IOException {
        return installed.bash(line);
    }

    /// {@return the number of Java's starts, once a resident process runs}
    private long warm() throws IOException {
        bash("stoker nodes; stoker nodes");
        return installed.javaStarts();
    }

    @Slow
    @Test
    void everyVerbDoesTheSameInBothWays() throws Exception {
        List<String> calls =
                Files.readAllLines(Path.of("src/test/resources/resident-calls.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .toList();
        assertThat(servedVerbs())
                .hasSizeGreaterThan(40)
                .allSatisfy(verb ->
                        assertThat(calls)
                                .anyMatch(
                                        Pattern.compile("(stoker |^|\\| )" + verb + "\\b")
                                                .asPredicate()));
        var softly = new SoftAssertions();
        warm();
        for (String call : calls) {
            String own = outcome(call, "way1", "off");
            long starts = installed.javaStarts();
            softly.assertThat(outcome(call, "way2", "")).as(call).isEqualTo(own);
            softly.assertThat(installed.javaStarts() - starts)
                    .as(call)
                    .isEqualTo(call.contains("<(") ? 1 : 0);
        }
        softly.assertAll();
    }

    private static List<String> servedVerbs() throws IOException {
        return Pattern.compile("(?m)^ +(\\w+(?: \\| \\w+)+)\\)")
                .matcher(Files.readString(Path.of("../deploy/resident.sh")))
                .results()
                .flatMap(line -> Stream.of(line.group(1).split(" \\| ")))
                .toList();
    }

    /// {@return the exit code, and both outputs and the effect without ids, times and padding}
    private String outcome(String call, String name, String resident) throws IOException {
        String[] parts = (call + " => true").split(" => ");
        String code =
                bash(
                        "W=%s; (export STOKER_RESIDENT=%s; %s) >out 2>err; echo $?; (%s) >effect 2>&1"
                                .formatted(name, resident, parts[0], parts[1]));
        return code
                + bash("tail -n +1 out err effect | cat -v")
                        .replaceAll("\\d[\\w.:]*", "#")
                        .replaceAll("[# ]+", " ");
    }

    @Test
    void itStartsWithTheSecondCallAndConcurrentCallsShareIt() throws Exception {
        installed.close();
        bash(
                "for i in 1 2; do STOKER_RESIDENT=off stoker nodes; STOKER_JOB_ID=1 stoker nodes; done");
        bash("stoker nodes");
        assertThat(installed.addresses()).isEmpty();
        long starts = installed.javaStarts();

        // The pipe ends only if the new process has not inherited it.
        assertThat(bash("for i in {1..8}; do stoker nodes -o name & done 7>&1 | wc -l"))
                .isEqualTo("8");

        assertThat(installed.javaStarts()).isEqualTo(starts + 1);
        assertThat(bash("stat -c %a stoker-resident/*.address")).isEqualTo("600");
    }

    @Test
    void aCallHasItsCallersUmaskZoneAndPriority() throws Exception {
        installed.close();
        warm();
        String id =
                bash(
                        "umask 077; TZ=Asia/Tokyo sbatch --parsable --begin=2099-01-01T09:00 --wrap true");

        assertThat(bash("stoker job %s -o json".formatted(id)))
                .contains("2099-01-01T00:00", "SLURM_UMASK");
        assertThat(installed.addresses()).hasSize(2);
        // Others would otherwise run at the priority of whoever came first.
        bash("nice stoker nodes");
        assertThat(installed.addresses()).hasSize(3);
        installed.close();
    }

    @Test
    void largeBinaryInputAndOutputArriveWhole() throws Exception {
        long starts = warm();

        assertThat(
                        bash(
                                "head -c 9M /dev/urandom >data; stoker run -- cat <data 2>/dev/null | cmp - data && echo same"))
                .isEqualTo("same");
        assertThat(installed.javaStarts()).isEqualTo(starts);
    }

    @Test
    void unreadInputStaysWithTheCallerAndLostOutputIsAFailure() throws Exception {
        warm();

        assertThat(bash("echo kept | { stoker nodes >/dev/null; cat; }")).isEqualTo("kept");
        assertThat(bash("stoker nodes >/dev/full; echo $?"))
                .contains("No space left")
                .endsWith("1");
    }

    @Test
    void ctrlCCancelsARunAndAClosedPipeDoesToo() throws Exception {
        long starts = warm();

        assertThat(
                        bash(
                                """
                                env --default-signal stoker run --name stopped -- sh -c 'echo up; sleep 600' >said 2>&1 &
                                until grep -qs up said; do sleep 0.1; done
                                kill -INT $!; wait $!; echo $?
                                stoker run --name piped -- yes 2>/dev/null | head -n 1; echo ${PIPESTATUS[0]}
                                """))
                .isEqualTo("130\ny\n141");
        TestWaits.await()
                .until(
                        () -> bash("stoker jobs --state cancelled"),
                        jobs -> jobs.contains("stopped") && jobs.contains("piped"));
        assertThat(installed.javaStarts()).isEqualTo(starts);
    }

    @Test
    void aKilledCallerLeavesNoConnection() throws Exception {
        installed.close();
        warm();
        String id = bash("stoker submit 'sub dir/job.yaml' --parsable");
        String sockets =
                "read -r pid _ <stoker-resident/*.address; ls -l /proc/$pid/fd | grep -c socket:";

        bash("stoker wait %s >/dev/null 2>&1 & echo $! >pid".formatted(id));
        TestWaits.await().until(() -> Integer.parseInt(bash(sockets)) >= 4);
        bash("kill -KILL $(<pid)");

        // The listener, and a socket that the JDK keeps for closing others.
        TestWaits.await().until(() -> bash(sockets), "2"::equals);
        installed.close();
    }

    @Test
    void aCallIsNotRepeatedWhenTheProcessDies() throws Exception {
        installed.close();
        long starts = warm();

        assertThat(
                        bash(
                                """
                                stoker submit 'sub dir/job.yaml' --name once --wait >/dev/null 2>said &
                                until stoker job once >/dev/null 2>&1; do sleep 0.1; done
                                read -r pid _ <stoker-resident/*.address; kill -KILL $pid
                                wait $!; echo $?; tail -n 1 said
                                """))
                .matches("1\nstoker: the resident process ended during this command.*");
        assertThat(installed.javaStarts()).isEqualTo(starts);
        assertThat(bash("squeue -hn once | wc -l")).isEqualTo("1");
    }

    @Slow
    @Test
    void aStoppedProcessFailsItsCallAndIsReplacedForOthers() throws Exception {
        installed.close();
        warm();
        assertThat(
                        bash(
                                """
                                stoker submit 'sub dir/job.yaml' --name begun --wait >/dev/null 2>said & begun=$!
                                until stoker job begun >/dev/null 2>&1; do sleep 0.1; done
                                read -r pid _ <stoker-resident/*.address; kill -STOP $pid
                                stoker submit 'sub dir/job.yaml' --name later >/dev/null 2>&1; echo $?
                                wait $begun; echo $?; tail -n 1 said
                                kill -CONT $pid; while grep -qs 'State:.[^Z]' /proc/$pid/status; do sleep 0.1; done
                                """))
                .matches(
                        "0\n1\nstoker: the resident process stopped answering during this command.*");
        assertThat(bash("squeue -hn begun,later -o %j | sort")).isEqualTo("begun\nlater");
    }

    @Test
    void neitherSideTalksToOneWithoutTheSecret() throws Exception {
        installed.close();
        warm();
        Path address = installed.addresses().getFirst();
        String text = Files.readString(address);
        String port = text.split(" ")[1];
        try (var stranger = new Socket("127.0.0.1", Integer.parseInt(port))) {
            stranger.getOutputStream()
                    .write((UUID.randomUUID() + "\n").getBytes(StandardCharsets.UTF_8));
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
        }
        try (var impostor =
                new ServerSocket(FreePorts.next(), 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Files.writeString(
                    address, text.replace(" " + port + " ", " " + impostor.getLocalPort() + " "));
            Files.delete(address.resolveSibling("last-call"));
            var heard = CompletableFuture.supplyAsync(() -> listen(impostor));

            assertThat(bash("stoker job absent")).contains("absent");
            assertThat(heard.get()).isEqualTo(text.split(" ")[2] + "\n");
        }
        installed.close();
    }

    private static String listen(ServerSocket impostor) {
        try (Socket caller = impostor.accept()) {
            caller.getOutputStream().write("guess\n".getBytes(StandardCharsets.UTF_8));
            return new String(caller.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException broken) {
            return broken.toString();
        }
    }
}
