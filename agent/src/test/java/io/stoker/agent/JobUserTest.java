package io.stoker.agent;

import static io.stoker.agent.AgentProcessTest.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.container.Engine;
import io.stoker.agent.container.RootlessContainer;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.notify.Places;
import io.stoker.agent.os.Trees;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.agent.workdir.Directories;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.feature.BindMount;
import io.stoker.model.files.JobFiles;
import io.stoker.model.route.EngineKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Jobs that run as another user, and try to borrow the rights of their agent.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JobUserTest {
    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Path top;
    private Agent agent;
    private long job;

    @BeforeAll
    void startAgent() throws Exception {
        assumeTrue(Engine.root(), "only root runs as others");
        top = Files.createTempDirectory(Path.of("/var/tmp"), "stoker-user");
        asRoot(
                """
                chmod 755 .; mkdir -m 700 closed; mkdir -m 777 closed/open
                echo hidden > closed/open/file; mkdir -p own/inner; chown -R nobody own
                """);
        AgentConfig config = AgentConfig.of("node-1", top.resolve("agent"));
        agent = Agent.start(config.withConfinement(Confinement.asUser("nobody")), channel);
        controller.awaitRegistration(1);
    }

    @AfterAll
    void stopAgent() throws IOException {
        if (agent != null) {
            agent.closeAndStopWorkers(100);
            Trees.delete(top);
        }
        controller.close();
        channel.shutdownNow();
    }

    private void asRoot(String text) throws Exception {
        Process shell = new ProcessBuilder("sh", "-ec", text).directory(top.toFile()).start();
        assertThat(shell.waitFor()).isZero();
    }

    private String run(JobSpec spec) {
        controller.start(++job, 1, 0, spec);
        controller.awaitExited(job, 1, 0);
        return controller.log(job, 1, 0);
    }

    private JobSpec in(String folder, JobSpec spec) {
        return spec.toBuilder().workingDirectory(Optional.of(top + "/" + folder)).build();
    }

    private JobSpec savingIn(String folder, JobSpec spec) {
        return spec.withCheckpoint(spec.checkpoint().withPath(top + "/" + folder));
    }

    private JobSpec inside(String image, String text) throws Exception {
        assumeTrue(Engine.find("").works(), "no containers here");
        assumeTrue(Files.exists(Path.of("/usr/bin/busybox")), "there is no busybox");
        asRoot(
                """
                for image in agent/images/small closed/open; do
                  mkdir -p $image/bin; cp /usr/bin/busybox $image/bin/sh; ln -sf sh $image/bin/cat
                done
                ln -sfn "$PWD/closed" agent/images/small/out
                """);
        JobSpec spec = script(text);
        return spec.withLaunch(spec.launch().withImage(image));
    }

    @Test
    void anUnconfirmedNameOpensNoAccountOfThatName() {
        JobSpec spec =
                script("echo ran")
                        .withLabels(new TreeMap<>(Map.of(IssuerUser.UNCONFIRMED, "true")));

        assertThat(run(spec.withUser("zoe"))).contains("ran");
        controller.start(++job, 1, 0, spec.withUser("nobody"));
        assertThat(controller.awaitExited(job, 1, 0).toString())
                .contains("stoker user link nobody", ": 67");
    }

    @Test
    void variablesReachTheJobAndNothingThatRunsAsRoot() throws Exception {
        asRoot("printf '#!/bin/sh\\necho ran as $(id -un)\\n' > own/mount; chmod +x own/mount");
        String odd = " it's \"$(id)\" * \\\n=\n";
        Map<String, String> variables =
                Map.of(
                        "PATH",
                        top + "/own:/usr/bin:/bin",
                        "LD_DEBUG",
                        "files",
                        "LD_DEBUG_OUTPUT",
                        top + "/loaded",
                        "ODD",
                        odd,
                        "no name",
                        "dropped");
        JobSpec spec = script("printf '<%s>' \"$ODD\"; env; cat /proc/$PPID/cmdline");

        String log = run(spec.withEnvironment(new TreeMap<>(variables)));

        assertThat(top).isDirectoryNotContaining("glob:**/loaded*");
        assertThat(log).contains("<" + odd + ">").doesNotContain("ran as");
        assertThat(log).containsOnlyOnce("ODD=");
    }

    @Test
    void mayOpenItsOutputAgain() throws Exception {
        String text = "echo a; echo b > /dev/stderr; echo c > /dev/stdout";

        assertThat(run(script(text))).isEqualTo("a\nb\nc\n");
        assertThat(run(inside("small", text))).isEqualTo("a\nb\nc\n");
    }

    @Test
    void sglangGetsItsKeyInAFileAndNotAmongItsArguments() throws Exception {
        asRoot(
                """
                echo 'echo "$1 $2 $3 $#"; stat -c %U:%a "$4"; cat "$4"' > own/sglang; chmod 755 own/sglang
                """);
        String engine = top + "/own/sglang";

        for (JobSpec spec :
                List.of(script(engine + " serve m"), AgentProcessTest.exec(engine, "serve", "m"))) {
            assertThat(run(EngineKey.give(spec, "1234")))
                    .isEqualTo("serve m --config 4\nnobody:600\napi-key: \"1234\"\n");
        }
    }

    @Test
    void startsOnlyWhereItsUserMayGo() {
        assertThat(run(in("closed/open", script("cat file"))))
                .contains("'nobody' may enter")
                .doesNotContain("hidden");
        assertThat(run(in("own", script("pwd")))).isEqualTo(top + "/own\n");
    }

    @Test
    void checkpointPathIsMadeByItsUser() {
        JobSpec saves = script("echo saved > $STOKER_CHECKPOINT_DIR/step");

        assertThat(run(savingIn("made", saves))).contains("checkpoint.path");
        run(savingIn("own/a/b", saves));

        assertThat(top.resolve("made")).doesNotExist();
        assertThat(top.resolve("own/a/b/step")).hasContent("saved");
    }

    @Test
    void workersOnOneMachineHaveTheirOwnFolderUnderOneShortName() {
        JobSpec spec =
                AgentProcessTest.script(
                        "echo $TMPDIR $(stat -c %a%U $TMPDIR) $(ls $TMPDIR); touch $TMPDIR/a; echo made; [ $STOKER_RANK = 1 ] || sleep 600");
        List<String> nodes = List.of("node-1", "node-1");
        controller.start(FakeController.order(++job, 1, 0, spec, nodes, 0, 0).build());
        controller.awaitRunning(job, "made");
        controller.start(FakeController.order(job, 1, 1, spec, nodes, 0, 0).build());
        controller.awaitExited(job, 1, 1);

        String said = controller.log(job, 1, 1);
        assertThat(said)
                .matches("\\S{1,39} 700nobody\nmade\n")
                .isEqualTo(controller.log(job, 1, 0));
        Path tmp = Path.of(said.split(" ")[0]);
        assertThat(tmp).exists();
        controller.stop(job, 1, 0, Cause.CANCELLED, 0);
        controller.awaitExited(job, 1, 0);
        assertThat(tmp).doesNotExist();
    }

    @Test
    void foldersThatPrivateTmpHidesAreRefused() throws Exception {
        assertRefusedUnderTmp(script("echo ran"));
    }

    @Test
    @Tag("system")
    void foldersThatAContainersTmpHidesAreRefused() throws Exception {
        assertRefusedUnderTmp(inside("small", "echo ran"));
    }

    private void assertRefusedUnderTmp(JobSpec spec) throws Exception {
        Path hidden = Files.createTempDirectory(Path.of("/tmp"), "stoker-hidden");
        try {
            asRoot("chown nobody %1$s; ln -sfn %1$s to-tmp".formatted(hidden));
            for (String path : List.of(hidden.toString(), top + "/to-tmp", "/tmp")) {
                assertThat(run(spec.withCheckpoint(spec.checkpoint().withPath(path))))
                        .contains("checkpoint.path: expected a folder outside /tmp");
            }
            assertThat(run(in("to-tmp", spec))).contains("workdir: expected a folder outside /tmp");
            assertThat(run(spec.withWorkingDirectory("/tmp"))).isEqualTo("ran\n");
        } finally {
            Trees.delete(hidden);
        }
    }

    @Test
    @Tag("system")
    void containerGetsNoFolderThatItsUserCannotReach() throws Exception {
        JobSpec reads = inside("small", "cat file $STOKER_CHECKPOINT_DIR/file");

        assertThat(run(savingIn("closed/open", reads))).doesNotContain("hidden");
        assertThat(run(in("closed/open", reads))).doesNotContain("hidden");
    }

    @Test
    @Tag("system")
    void imageIsNoFolderOfTheJobsChoice() throws Exception {
        assertThat(run(inside(top + "/closed/open", "cat /file"))).contains("image: ");
        assertThat(run(inside("small/out/open", "cat /file"))).contains("image: ");
    }

    @Test
    @Tag("system")
    void containerGetsItsFoldersThroughOneThatNoJobCanReplace() throws Exception {
        String text = "pwd; echo saved > $STOKER_CHECKPOINT_DIR/step; cat /proc/self/mounts";

        String log = run(savingIn("own/saves", in("own/inner", inside("small", text))));

        assertThat(log).startsWith(top + "/own/inner\n").doesNotContain(" " + top + "/own/");
        assertThat(top.resolve("own/saves/step")).hasContent("saved");
    }

    @Test
    @Tag("system")
    void variablesOfAContainerAreNotLeftForOthersToRead() throws Exception {
        run(inside("small", "true"));

        assertThat(run(script("cat ../../%d.1.0/container/config.json".formatted(job))))
                .doesNotContain("STOKER_JOB_ID");
    }

    private JobSpec mounting(String mounts, String text) throws Exception {
        return inside("small", text)
                .withEnvironment(
                        new TreeMap<>(
                                Map.of(BindMount.VARIABLE, mounts.replace("~", top.toString()))));
    }

    @Test
    @Tag("system")
    void mountsAreWrittenAsTheUserUnlessReadOnly() throws Exception {
        asRoot(
                "mkdir -p 'own/my data'; echo one >'own/my data/file'; chown -R nobody own; ln -s 'my data' own/data");
        String text =
                "exec 2>&1; cat file /tmp/a/b/file /etc/one; echo two >/rw/new; echo no >file";
        JobSpec spec =
                mounting(
                        "~/own/data:/rw,~/own/my data:/ro:ro,~/own/data:/tmp/a/b,~/own/data/file:/etc/one,~/own,~/own/inner,/var/tmp:ro",
                        text);
        assertThat(run(spec.withWorkingDirectory("/ro")))
                .contains("one\none\none\n", "Read-only file system");
        assertThat(Files.getOwner(top.resolve("own/data/new")).getName()).isEqualTo("nobody");
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource(
            delimiter = '|',
            value = {
                "~/closed/open:/a | may read",
                "~/own/away:/a | may read",
                "~/none | may read",
                "~:/a,~/own:/a/made | overlap",
                "~:/a,~/own:/linked | overlap",
                "~:/etc | overlap"
            })
    void mountsGiveNoRightsOfTheAgent(String mounts, String reason) throws Exception {
        JobSpec spec = mounting(mounts, "cat /a/file");
        asRoot("ln -sfn ../closed/open own/away; ln -sfn a/made agent/images/small/linked");
        assertThat(run(spec)).contains("mounts: ", reason).doesNotContain("hidden");
        assertThat(controller.awaitExited(job, 1, 0).toString()).contains("USER_ERROR");
        assertThat(top.resolve("made")).doesNotExist();
    }

    /// As if a link had been swapped after the agent's own check.
    @Test
    @Tag("system")
    void theRightsToAMountAreCheckedWhenItIsMade() throws Exception {
        Process staging =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "sh",
                                "-c",
                                RootlessContainer.script("stage.sh"),
                                "sh",
                                top + "/staged",
                                "setpriv --reuid=65534 --regid=65534 --clear-groups",
                                top + "/closed/open",
                                "rw",
                                "--",
                                "true")
                        .start();
        assertThat(staging.errorReader().readLine()).contains("mounts: cannot mount");
        assertThat(staging.waitFor()).isEqualTo(126);
    }

    @Test
    void workdirThatLeadsElsewhereByNowIsNoPlaceToSave() throws Exception {
        asRoot("ln -s inner own/link");
        run(in("own/link", script("true")));
        Places places =
                Directories.below(top.resolve("agent"), "")
                        .places(new WorkerKey(job, 1, 0))
                        .orElseThrow();
        assertThat(places.hold(top.resolve("own/inner/file"))).isTrue();

        asRoot("ln -sfn ../closed own/link");

        assertThat(places.hold(top.resolve("closed/open/file"))).isFalse();
    }

    @Test
    void canPutNoPipeWhereItsAgentOpensFiles() {
        String text =
                """
                set +e; cd ..; exec 2>/dev/null
                for name in notice.next gang.next disk promised stdout.log notify progress exit; do
                  rm -f $name; mkfifo $name && echo $name
                done
                mv "$PWD" "$PWD.away" || echo none
                """;

        assertThat(run(script(text))).isEqualTo("none\n");
    }

    @ParameterizedTest
    @CsvSource({
        "'#!/bin/sh\\r\\n', 755, ./train.sh, CRLF",
        "set -e\\r\\n, 644, bash train.sh, CRLF",
        "\\357\\273\\277true\\n, 644, sh train.sh, BOM",
        "'#!/bin/sh\\r\\n', 755, true; ./train.sh, CRLF"
    })
    void namesWhatWindowsDidToAScript(String text, String mode, String command, String cause)
            throws Exception {
        asRoot("printf '%s' >own/train.sh; chmod %s own/train.sh".formatted(text, mode));
        JobSpec job = in("own", script(command));

        assertThat(run(job)).contains(cause);

        asRoot("echo echo fine >own/train.sh; chmod 755 own/train.sh");
        assertThat(run(job)).isEqualTo("fine\n");
    }

    @Test
    void programThatIsAPipeIsRefused() throws Exception {
        asRoot("mkfifo -m 755 own/pipe");
        Workload pipe = new Workload.Exec(List.of(top + "/own/pipe"));

        assertThat(run(script("true").toBuilder().workload(pipe).build()))
                .contains("not an executable file");
    }

    @ParameterizedTest
    @CsvSource({"missing", "closed/open"})
    void startsInItsOwnDirectoryWithoutThatOfTheSubmission(String folder) {
        JobSpec spec =
                in(folder, script("touch made && pwd"))
                        .withLabels(new TreeMap<>(Map.of(JobFiles.RELATIVE_WORKDIR, ".")));

        assertThat(run(spec)).contains("starts in an empty one").endsWith("/work\n");
        assertThat(run(spec.withWorkload(new Workload.Exec(List.of("python3", "-u", "train.py")))))
                .contains("'train.py' is missing", "--upload");
        assertThat(run(script("pwd").withWorkingDirectory("."))).endsWith("/work\n");
    }

    @Test
    void pythonIsUnbufferedUnlessTheJobSaysOtherwise() {
        JobSpec spec = script("printenv PYTHONUNBUFFERED");

        assertThat(run(spec)).isEqualTo("1\n");
        assertThat(run(spec.withEnvironment(new TreeMap<>(Map.of("PYTHONUNBUFFERED", "0")))))
                .isEqualTo("0\n");
    }
}
