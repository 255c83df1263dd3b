package io.stoker.spec.foreign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.SetupCommand;
import io.stoker.spec.document.Damage;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.json.YamlWriter;
import io.stoker.spec.sbatch.Note;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What an imported job is, and what its command prints in a real shell.
class ImportMeaningTest {
    private static final String SKYPILOT =
            """
            workdir: ~/${PROJECT}
            num_nodes: 3
            envs: {PROJECT: llm, TOKEN: null}
            resources: {accelerators: a100-80gb:8, memory: 64gb+, job_recovery: FAILOVER}
            setup: |
              echo "setup $SKYPILOT_SETUP_NODE_RANK"
            run: |
              [[ $SKYPILOT_NODE_RANK == 1 ]] && printenv SKYPILOT_NODE_IPS
            """;
    private static final String JOB =
            """
            apiVersion: batch/v1
            kind: Job
            metadata:
              name: shards
              labels: {kueue.x-k8s.io/queue-name: nlp, kueue.x-k8s.io/priority-class: high-priority, kueue.x-k8s.io/max-exec-time-seconds: "600"}
            spec:
              suspend: True
              completionMode: Indexed
              completions: 2
              parallelism: 5
              template:
                metadata: {annotations: {gpu-fraction: ".5"}}
                spec:
                  subdomain: net
                  containers:
                    - command: [printf, "%s|"]
                      args: ["$(PART)", "$$(PART)", "$(NOBODY)", "it's `$HOME`", "", "shards-0.net:80"]
                      resources: {requests: {memory: 1G}}
                      env:
                        - {name: BASE, value: /data}
                        - name: INDEX
                          valueFrom: {fieldRef: {fieldPath: "metadata.annotations['batch.kubernetes.io/job-completion-index']"}}
                        - {name: PART, value: "$(BASE)/$(INDEX)"}
            """;
    private static final String PYTORCH =
            """
            apiVersion: kubeflow.org/v1
            kind: PyTorchJob
            spec:
              runPolicy: {suspend: yes}
              pytorchReplicaSpecs:
                Master:
                  template: {spec: {containers: [&main {command: [echo, master]}]}}
                Worker:
                  replicas: 2
                  template:
                    spec:
                      containers:
                        - <<: *main
                          command: [echo, "$(RANK) of $(WORLD_SIZE)"]
                          resources: {limits: {nvidia.com/gpu: "4"}}
            """;
    private static final String JOB_SET =
            """
            apiVersion: jobset.x-k8s.io/v1alpha2
            kind: JobSet
            metadata: {name: set}
            spec:
              failurePolicy: {maxRestarts: 4}
              replicatedJobs:
                - name: all
                  replicas: 3
                  template:
                    spec:
                      parallelism: 2
                      template:
                        spec:
                          containers:
                            - command: [sh, -c, 'echo $JOB_COMPLETION_INDEX $HEAD']
                              env: [{name: HEAD, value: set-all-0-0.set}]
            """;
    private static final String COORDINATED =
            """
            kind: JobSet
            metadata: {name: set}
            spec:
              coordinator: {replicatedJob: driver}
              successPolicy: {operator: All, targetReplicatedJobs: [driver]}
              replicatedJobs:
                - name: reader
                  replicas: 2
                  template: &job
                    spec:
                      parallelism: 3
                      completions: 2
                      template:
                        spec:
                          containers:
                            - command: [echo, "$(HEAD) $(SET)-driver-0-0.$(SET).$(NS).svc:80 $(GROUP) $(INDEX) $(GLOBAL)/$(JOBS) $(TRY)"]
                              env:
                                - {name: HEAD, valueFrom: {fieldRef: {fieldPath: "metadata.labels['jobset.sigs.k8s.io/coordinator']"}}}
                                - {name: SET, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['jobset.sigs.k8s.io/jobset-name']"}}}
                                - {name: GROUP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['jobset.sigs.k8s.io/replicatedjob-name']"}}}
                                - {name: INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.labels['jobset.sigs.k8s.io/job-index']"}}}
                                - {name: GLOBAL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['jobset.sigs.k8s.io/job-global-index']"}}}
                                - {name: JOBS, valueFrom: {fieldRef: {fieldPath: "metadata.labels['jobset.sigs.k8s.io/global-replicas']"}}}
                                - {name: NS, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
                                - {name: TRY, valueFrom: {fieldRef: {fieldPath: "metadata.labels['jobset.sigs.k8s.io/restart-attempt']"}}}
                - {name: worker, replicas: 3, template: *job}
                - {name: driver, template: *job, dependsOn: [{name: worker, status: Ready}]}
            """;
    private static final String TRAIN_JOB =
            """
            kind: TrainJob
            metadata: {name: tune}
            spec:
              runtimeRef: {name: torch-distributed}
              trainer:
                numNodes: 3
                command: [sh, -c, 'echo $JOB_COMPLETION_INDEX tune-node-0-0.tune $JAX_PROCESS_ID $JAX_NUM_PROCESSES $JAX_COORDINATOR_ADDRESS $DMLC_TASK_ID $DMLC_NUM_WORKER $DMLC_TRACKER_URI $DMLC_TRACKER_PORT']
                resourcesPerNode: {requests: {cpu: 2500m}}
            """;
    private static final String VOLCANO =
            """
            apiVersion: batch.volcano.sh/v1alpha1
            kind: Job
            metadata: {name: gang}
            spec:
              queue: research
              plugins: {env: [], svc: []}
              tasks:
                - {name: ps, replicas: 1, template: &pod {spec: {containers: [{command: [echo, "$(VC_TASK_INDEX)/$(VC_WORKER_NUM)"]}]}}}
                - {name: worker, replicas: 2, template: *pod}
            """;

    @TempDir private Path folder;

    @Test
    void theImageAndHostPathsAreKeptAndOtherVolumesAreLeftToDo() {
        String text =
                """
                apiVersion: batch/v1
                kind: Job
                spec:
                  template:
                    spec:
                      volumes: [{name: d, hostPath: {path: /data}}, {name: e, emptyDir: {}}]
                      containers:
                      - command: [train]
                        volumeMounts: [{name: d, subPath: x, mountPath: /in, readOnly: true}, {name: e, mountPath: /e}]
                """;
        Imported imported =
                read(
                        ForeignSystem.K8S,
                        text.replace("- command:", "- image: trainer\n        command:"));

        assertThat(imported.file().at("image").text()).isEqualTo("trainer");
        assertThat(imported.file().at("mounts").toString()).contains("/data/x:/in:ro");
        assertThat(imported.notes())
                .filteredOn(Note::warns)
                .extracting(Note::what)
                .containsExactly("spec.template.spec.containers[0].volumeMounts[1].name");
    }

    private static Imported read(ForeignSystem system, String text) {
        return system.read(text, Path.of("/here"), Path.of("/home/ana"));
    }

    private static JobSpec job(ForeignSystem system, String text) {
        String yaml = YamlWriter.write(read(system, text).without(List.of("upload")));
        JobFile.Result result = JobFile.parse(yaml, Format.YAML, new JobFile.Defaults(0, "ana"));
        assertThat(result).as(yaml).isInstanceOf(JobFile.Accepted.class);
        return ((JobFile.Accepted) result).spec();
    }

    /// Runs the job's command as its second worker of three.
    private String output(JobSpec job) throws IOException {
        ProcessBuilder worker =
                new ProcessBuilder(
                        job.workload() instanceof Workload.Script script
                                ? List.of("sh", "-c", script.text())
                                : ((Workload.Exec) job.workload()).argv());
        Path gang =
                Files.writeString(
                        folder.resolve("gang"),
                        "{\"members\":[0,1,2],\"nodes\":[\"n1\",\"n1\",\"n2\"],\"masterPort\":1}\n");
        worker.environment()
                .putAll(
                        Map.of(
                                "STOKER_RANK",
                                "1",
                                "RANK",
                                "1",
                                "WORLD_SIZE",
                                "3",
                                "STOKER_ROLE",
                                "worker",
                                "STOKER_ROLE_RANK",
                                "0",
                                "MASTER_ADDR",
                                "10.0.0.1",
                                "STOKER_GANG_FILE",
                                gang.toString()));
        worker.environment()
                .putAll(
                        Map.of(
                                "MASTER_PORT",
                                "20001",
                                "STOKER_WORLD_SIZE",
                                "3",
                                "STOKER_GPUS",
                                "2",
                                "STOKER_RESTART_COUNT",
                                "5"));
        worker.environment().putAll(job.environment());
        return new String(
                worker.redirectErrorStream(true).start().getInputStream().readAllBytes(),
                StandardCharsets.UTF_8);
    }

    @Test
    void skypilotHasBashItsVariablesAndItsDirectory() throws IOException {
        JobSpec job = job(ForeignSystem.SKYPILOT, SKYPILOT);

        assertThat(output(job)).isEqualTo("setup 1\n10.0.0.1\nn1\nn2\n");
        assertThat(job.workingDirectory()).contains("/home/ana/llm");
        assertThat(job.worker().gpus().types()).containsExactly("A100");
        assertThat(job.worker().gpus().memoryMib()).isGreaterThan(40_960);
        assertThat(job.worker().memoryMib()).isEqualTo(65_536);
        assertThat(read(ForeignSystem.SKYPILOT, SKYPILOT).notes().toString())
                .contains("envs.TOKEN");
        assertThat(job(ForeignSystem.SKYPILOT, "{workdir: ., run: a}").workingDirectory())
                .contains("/here");
    }

    @Test
    void skypilotsSetupComesFirstAtEachStartWhateverItsText() throws IOException {
        JobSpec job = job(ForeignSystem.SKYPILOT, "{setup: echo first, run: echo second}");

        assertThat(SetupCommand.of(job)).isEmpty();
        assertThat(output(job)).isEqualTo("first\nsecond\n");
        assertThat(output(job(ForeignSystem.SKYPILOT, "{setup: exit 1, run: echo second}")))
                .isEmpty();
    }

    @Test
    void anIndexedJobUnderKueue() throws IOException {
        JobSpec job = job(ForeignSystem.K8S, JOB);

        assertThat(output(job)).isEqualTo("/data/1|$(PART)|$(NOBODY)|it's `$HOME`||10.0.0.1:80|");
        assertThat(job.workers()).isEqualTo(2);
        assertThat(job.queue()).isEqualTo("nlp");
        assertThat(job.priority()).isGreaterThan(JobSpec.NORMAL_PRIORITY);
        assertThat(job.time().limitMillis()).isEqualTo(600_000);
        assertThat(job.worker().gpus().milliEach()).isEqualTo(500);
        assertThat(job.worker().memoryMib()).isEqualTo(954);
        assertThat(job.held()).isFalse();
        assertThat(
                        job(
                                ForeignSystem.K8S,
                                JOB.replace("kueue.x-k8s.io/queue-name", "kai.scheduler/queue")))
                .matches(JobSpec::held)
                .matches(other -> other.queue().equals("nlp"));
    }

    @Test
    void groupsThatDifferBecomeRoles() throws IOException {
        JobSpec job = job(ForeignSystem.K8S, PYTORCH);

        assertThat(output(job)).isEqualTo("1 of 3\n");
        assertThat(job.roles())
                .extracting(role -> role.workers() + "x" + role.worker().gpus().count())
                .containsExactly("1x0", "2x4");
        assertThat(job.held()).isTrue();
    }

    @Test
    void aJobSetIsOneGang() throws IOException {
        JobSpec job = job(ForeignSystem.K8S, JOB_SET);

        assertThat(output(job)).isEqualTo("1 10.0.0.1\n");
        assertThat(job.workers()).isEqualTo(6);
        assertThat(job.retries().maxRetries()).isEqualTo(4);
    }

    @Test
    void aJobSetsCoordinatorComesFirstAndPodsReadTheirLabels() throws IOException {
        JobSpec job = job(ForeignSystem.K8S, COORDINATED);

        assertThat(output(job)).isEqualTo("10.0.0.1 10.0.0.1:80 worker 0 2/6 5\n");
        assertThat(job.roles())
                .extracting(role -> role.name() + role.workers())
                .containsExactly("driver2", "reader4", "worker6");
        assertThat(job.retries().maxRetries()).isEqualTo(6);
        assertThat(read(ForeignSystem.K8S, COORDINATED).notes().toString())
                .contains("until every worker has exited", "none waits for another")
                .doesNotContain("it is not imported");
    }

    @ParameterizedTest
    @CsvSource({
        "torch, 1 10.0.0.1",
        "jax, 1 10.0.0.1 1 3 10.0.0.1:20001",
        "xgboost, 1 10.0.0.1 1 6 10.0.0.1 20001"
    })
    void aTrainJobHasTheVariablesOfItsRuntime(String runtime, String expected) throws IOException {
        assertThat(output(job(ForeignSystem.K8S, TRAIN_JOB.replace("torch", runtime))))
                .isEqualTo(expected + "\n");
    }

    @Test
    void aTrainJobWithoutGpusHasOneRankForEachCore() {
        assertThat(read(ForeignSystem.K8S, TRAIN_JOB).file().fields())
                .containsEntry("ranksPerWorker", Json.of(3));
        assertThat(
                        read(
                                        ForeignSystem.K8S,
                                        TRAIN_JOB.replace("2500m", "2500m, nvidia.com/gpu: 2"))
                                .file()
                                .fields())
                .doesNotContainKey("ranksPerWorker");
    }

    @ParameterizedTest
    @CsvSource({
        "$(A)$(A), aa",
        "$$$(A), $a",
        "$$$$(A), $$(A)",
        "$(B), $(A)",
        "$(echo $(A)), $(echo $(A))",
        "$(echo $$) $$, $(echo $$) $",
        "$()$(A $$, $()$(A $",
        "${A} $A $, ${A} $A $"
    })
    void referencesAreFilledInOnce(String word, String expected) {
        String pod =
                "{kind: Pod, spec: {containers: [{command: ['%s'], env: [{name: B, value: $(A)}, {name: A, value: a}]}]}}";

        assertThat(((Workload.Exec) job(ForeignSystem.K8S, pod.formatted(word)).workload()).argv())
                .containsExactly(expected);
    }

    @Test
    void aLongSubshellKeepsItsDollars() throws IOException {
        String word = "$(" + "x".repeat(300) + " $$)";
        String pod = "{kind: Pod, spec: {containers: [{command: [echo, '" + word + "']}]}}";

        assertThat(output(job(ForeignSystem.K8S, pod))).isEqualTo(word + "\n");
    }

    @Test
    void variablesThatKeepDoublingAreRefused() {
        String env = "{name: A, value: a}" + ", {name: A, value: $(A)$(A)}".repeat(60);

        assertThatThrownBy(() ->
                        read(
                                ForeignSystem.K8S,
                                "{kind: Pod, spec: {containers: [{env: [" + env + "]}]}}"))
                .isInstanceOf(ImportException.class)
                .hasMessageContaining("at most 1048576 characters");
    }

    @Test
    void volcanosTasksCountTheirOwnPods() throws IOException {
        JobSpec job = job(ForeignSystem.K8S, VOLCANO);

        assertThat(output(job)).isEqualTo("0/2\n");
        assertThat(job.workers()).isEqualTo(3);
        assertThat(job.queue()).isEqualTo("research");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    K8S      | {apiVersion: kubeflow.org/v2beta1, kind: MPIJob} | found MPIJob of kubeflow.org/v2beta1
                    K8S      | {apiVersion: other.io/v1, kind: Job}             | found Job of other.io/v1
                    K8S      | {kind: Job, spec: {}}                            | spec.template.spec.containers: expected a container
                    K8S      | {kind: Job, spec: {parallelism: many}}           | spec.parallelism: expected a whole number
                    K8S      | {kind: Job, spec: {completionMode: indexed}}     | expected Indexed or NonIndexed
                    K8S      | {kind: CronJob, spec: {}}                        | spec.schedule: expected a cron rule
                    K8S      | {kind: JobSet, spec: {replicatedJobs: []}}       | expected at least one pod
                    K8S      | {kind: Pod, spec: {containers: [{args: [{a: b}]}]}} | args: expected texts
                    K8S      | {kind: Pod, spec: {containers: [{command: python a.py}]}} | command: expected a list
                    K8S      | {kind: JobSet, spec: {coordinator: {replicatedJob: a}}} | expected one of replicatedJobs
                    K8S      | {kind: JobSet, spec: {replicatedJobs: [{dependsOn: [{status: Complete}]}]}} | write a workflow
                    K8S      | {kind: TrainJob, spec: {runtimeRef: {name: deepspeed-distributed}, trainer: {numNodes: 2}}} | on every node
                    K8S      | {kind: TrainJob, spec: {trainer: {numNodes: 2, command: [mpirun, a]}}} | for every node
                    K8S      | {kind: TrainJob, spec: {runtimeRef: {name: torchtune-qwen}, trainer: {args: [a=b]}}} | with the recipe
                    RAY      | {kind: RayJob, spec: {}}                         | spec.entrypoint: expected a command
                    TORCHX   | {roles: [{name: a}]}                             | entrypoint: expected a program
                    SKYPILOT | {name: a}                                        | run: expected the commands
                    SKYPILOT | {run: a, resources: {accelerators: "H100:all"}}  | accelerators: expected GPUs
                    SKYPILOT | {run: a, resources: H100}                        | resources: expected a map
                    """)
    void refusesWhatWouldBeAnotherJob(ForeignSystem system, String text, String message) {
        assertThatThrownBy(() -> read(system, text))
                .isInstanceOf(ImportException.class)
                .hasMessageContaining(message);
    }

    @Seeded
    @Test
    @Slow
    void damagedFilesGetMessagesOrWellFormedJobFiles() throws MalformedException {
        SplittableRandom random = new SplittableRandom(Seeds.of(19));
        List<String> files =
                List.of(SKYPILOT, JOB, PYTORCH, JOB_SET, VOLCANO, COORDINATED, TRAIN_JOB);
        int imported = 0;
        for (int i = 0; i < 4_000; i++) {
            int which = i % files.size();
            String text = Damage.of(files.get(which), random);
            try {
                Json file =
                        read(which == 0 ? ForeignSystem.SKYPILOT : ForeignSystem.K8S, text).file();
                assertThat(TreeJson.of(Trees.read(YamlWriter.write(file), Format.YAML)))
                        .as(text)
                        .isEqualTo(file);
                imported++;
            } catch (ImportException refused) {
                assertThat(refused.getMessage()).as(text).containsAnyOf("expected", "line");
            }
        }
        if (Seeds.areFixed()) {
            assertThat(imported).isBetween(500, 3_500);
        }
    }
}
