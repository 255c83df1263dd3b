package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.container.Engine;
import io.stoker.agent.os.Trees;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.edge.FileTree;
import io.stoker.model.feature.ScriptImage;
import io.stoker.protocol.net.FreePorts;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.SlurmScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Steps and scripts of the user `nobody` in real containers, with room for two unpacked images.
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ContainerStepsIT {
    private static final String FILES =
            """
            chmod 755 .; mkdir -m 700 closed; mkdir -m 777 closed/open; mkdir -p 'own/my data'
            top=$PWD; mkdir -p agent/images/small; cd agent/images/small; mkdir bin etc work
            cp /usr/bin/busybox bin; truncate -s 4M bin/busybox
            for name in sh cat env id ls mkdir mkfifo mv rm readlink sleep stat touch; do ln -s busybox bin/$name; done
            echo image > which; echo hidden > private; chmod 600 private
            touch setuid; chmod 4755 setuid; mknod -m 666 device c 1 5; ln -s /work link
            printf 'A=image\\nB="an image"\\nSLURM_PROCID=9\\n' > etc/environment
            printf 'CUDA_HOME=/image\\nLD_LIBRARY_PATH=/image/lib\\n' >> etc/environment
            printf 'cd "/work" && unset OLDPWD || exit 1\\necho banner; export C=entry; exec "$@"\\n' > etc/rc
            mksquashfs . $top/own/a.sqsh; cd $top; cp own/a.sqsh closed/open
            mkdir big; truncate -s 20M big/file; mksquashfs big own/big.sqsh
            echo data > 'own/my data/file'; ln -s ../closed/open own/link; chown -Rh nobody own
            """;

    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Path top;
    private Agent agent;
    private long job;

    @BeforeAll
    void makeImages() throws Exception {
        assumeTrue(Engine.root(), "only root runs as others");
        assumeTrue(
                shell("command -v busybox; command -v mksquashfs"),
                "apt-get install busybox-static squashfs-tools");
        assumeTrue(
                shell("setpriv --reuid=65534 unshare -rm true"), "users may not create namespaces");
        top = Files.createTempDirectory(Path.of("/var/tmp"), "stoker-steps");
        assertThat(shell("cd " + top + "\n" + FILES)).isTrue();
        startAgent(1);
    }

    private static boolean shell(String text) throws Exception {
        return new ProcessBuilder("sh", "-ec", text).start().waitFor() == 0;
    }

    private void startAgent(int registration) {
        agent =
                Agent.start(
                        AgentConfig.of("localhost", top.resolve("agent"))
                                .withVirtualGpus(2)
                                .withConfinement(Confinement.asUser("nobody"))
                                .withHost(ContainerTest.SITE.withImageLimits(0, 10)),
                        channel);
        controller.awaitRegistration(registration);
    }

    @AfterAll
    void stopAgent() {
        if (agent != null) {
            agent.closeAndStopWorkers(100);
            Trees.deleteIfPossible(top);
        }
        controller.close();
        channel.shutdownNow();
    }

    private void start(String body) {
        start(body, UnaryOperator.identity());
    }

    private void start(String body, UnaryOperator<JobSpec> change) {
        var submission =
                new SlurmScript.Submission(
                        "#!/bin/sh\n#SBATCH --gres=gpu:2\n" + body,
                        "a.sh",
                        List.of(),
                        List.of(),
                        "",
                        Map.of("A", "job", "B", "job"),
                        top + "/own",
                        0,
                        () -> ZoneOffset.UTC,
                        false);
        var script = (SlurmScript.Job) SlurmScript.read(submission);
        var defaults = new JobFile.Defaults(0, "ana");
        JobSpec spec =
                change.apply(((JobFile.Accepted) JobFile.parse(script.file(), defaults)).spec());
        controller.start(
                FakeController.order(
                                ++job, 1, 0, spec, List.of("localhost"), 0b11, FreePorts.next())
                        .build());
    }

    private String run(String body) {
        start(body);
        controller.awaitExited(job, 1, 0);
        return controller.log(job, 1, 0);
    }

    @Test
    void tasksShareOneContainerAndKeepTheirStreamsAndGpus() {
        String log =
                run(
                        """
                        echo input | srun -n2 --gpus-per-task=1 -o task.%t --container-image ./a.sqsh --container-env=A \\
                          --container-mounts './my data:/link/d:ro' --container-mounts tmpfs:/fast sh -c '
                          echo $(cat /which d/file -) $A $B $C $PWD $SLURM_PROCID $CUDA_VISIBLE_DEVICES $(id -un)
                          touch d/new 2>/dev/null; touch /fast/$SLURM_PROCID $TMPDIR/made
                          until [ -e /fast/0 -a -e /fast/1 ]; do sleep 0.05; done; exit 7' 2>/dev/null
                        echo $? $(ls 'my data') $(ls $TMPDIR); cat task.0 task.1
                        """);

        assertThat(log.lines())
                .containsExactly(
                        "7 file made",
                        "image data input job an image /work 0 0 nobody",
                        "image data input job an image /work 1 1 nobody");
    }

    @Test
    void aNamedContainerKeepsItsFilesWhileOtherImagesAreEvicted() throws IOException {
        String log =
                run(
                        """
                        cp a.sqsh b.sqsh
                        srun --container-image=b.sqsh --container-name=c --container-save=c.sqsh sh -c 'echo changed > /which'
                        PYXIS_CONTAINER_IMAGE=./c.sqsh srun cat /which
                        srun --container-image=a.sqsh --container-entrypoint --container-readonly sh -c 'rm /which 2>&-; echo $C $(cat /which)'
                        mkfifo $TMPDIR/pipe
                        srun --container-name=c sh -c 'cat /which > /tmp/pipe; until [ -e /end ]; do sleep 0.05; done' &
                        cat $TMPDIR/pipe; srun --container-name=c:exec touch /end && wait
                        """);

        assertThat(log.lines()).containsExactly("changed", "entry image", "changed");
        assertThat(FileTree.bytes(top.resolve("agent/image-cache"))).isLessThan(10 << 20);
    }

    @Test
    void theSitesVariablesReachAStep() {
        String look = "'echo $CUDA_HOME $LD_LIBRARY_PATH ${PATH##*:}'";

        assertThat(run("srun --container-image=a.sqsh sh -c " + look))
                .isEqualTo("/site /image/lib:/site/lib /site/bin\n");
    }

    @Test
    void aStepTellsApptainerItsFolders() {
        assertThat(run("srun --export=NONE sh -c 'echo \"$APPTAINER_MOUNT\"'"))
                .contains("dst=" + top + "/agent/checkpoints/" + job + ",");
    }

    @Test
    void anImageGivesNoRights() {
        String log =
                run(
                        """
                        srun --container-image=a.sqsh --container-remap-root --container-mounts=..:/top sh -c '
                          id -u; stat -c %a /setuid; ls -d /device /top/closed/open 2>&-; touch /top/own/made'
                        stat -c %U made
                        srun --container-image=small sh -c 'cat /private /which 2>&-; true'
                        """);

        assertThat(log.lines()).containsExactly("0", "755", "nobody", "image");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "image=./link/a.sqsh | link/a.sqsh' that nobody can read",
                "image=/etc/passwd | is no squashfs file",
                "image=big.sqsh | nodeImageCache of 10 MiB",
                "image=localhost:1#a/b | found no 'localhost:1/a/b'",
                "image=a.sqsh --container-mounts=./link:/a | link' that nobody can reach",
                "image=a.sqsh --container-mounts=/etc:/which | cannot mount '/etc' on '/which'",
                "image=a.sqsh --container-mounts=a:b | found 'a:b'",
                "image=a.sqsh --container-workdir=/absent | no folder /absent",
                "name=c | no container 'c'"
            })
    void namesWhatIsMissing(String options, String message) {
        assertThat(run("srun --container-" + options + " cat /which; echo code $?"))
                .contains(message)
                .endsWith("code 1\n");
    }

    @ParameterizedTest
    @CsvSource({"#SBATCH --container-image=./a.sqsh", "#STOKER image=small"})
    void aScriptAndItsStepsRunInItsImage(String line) {
        assertThat(run(line + "\ncat /which; srun cat /which")).isEqualTo("image\nimage\n");
    }

    @Test
    void aTaskOutlivesItsAgentAndGetsItsSignals() {
        start(
                """
                #SBATCH --signal=USR1
                srun --container-image=a.sqsh sh -c 'trap "cat /which; exit 3" USR1; echo ready; while :; do sleep 0.05; done'
                """);
        controller.awaitRunning(job, "ready");
        agent.close();
        startAgent(2);
        controller.stop(job, 1, 0, Cause.PREEMPTED, 600_000);

        assertThat(controller.awaitExited(job, 1, 0).getCode()).isEqualTo(3);
        assertThat(controller.log(job, 1, 0)).startsWith("ready\nimage\n");
        TestWaits.await()
                .until(() ->
                        Files.notExists(top.resolve("agent/workers/" + job + ".1.0/containers")));
    }

    @Test
    void stepsStayInTheImageThatTheSiteHasAccepted() {
        // Such a script leaves the container to its step.
        for (String option :
                List.of("", "--container-image=a.sqsh", "--container-image=./big.sqsh")) {
            start(
                    "#SBATCH --container-image=./a.sqsh\n",
                    spec -> {
                        var variables = new TreeMap<>(spec.environment());
                        variables.put(ScriptImage.ONLY, "1");
                        return spec.withEnvironment(variables)
                                .withWorkload(
                                        new Workload.Script(
                                                "#!/bin/sh\nexec srun %s cat /which"
                                                        .formatted(option),
                                                List.of()));
                    });
            controller.awaitExited(job, 1, 0);

            assertThat(controller.log(job, 1, 0))
                    .contains(
                            option.contains("big")
                                    ? "a.sqsh, which admitCommand has accepted"
                                    : "image\n");
        }
    }
}
