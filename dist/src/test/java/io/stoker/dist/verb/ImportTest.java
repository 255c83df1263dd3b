package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Files of other systems and the job files that come of them, whole.
class ImportTest {
    @TempDir private Path folder;

    private Shell.Ran run(String system, String text) throws IOException {
        Files.writeString(folder.resolve("file"), text);
        Shell.Ran ran = new Shell(folder).set("HF_TOKEN", "x").run("import", system, "file");
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    private static void prints(Shell.Ran ran, String yaml) {
        // ImportMeaningTest runs the scripts of SkyPilot's tasks.
        assertThat(
                        ran.out()
                                .replaceAll(
                                        "(run):\\n( +)- bash\\n.*\\n.*\\n(\\2  .*\\n)+",
                                        "$1: SCRIPT\n"))
                .isEqualTo(yaml);
        assertThat(ran.err()).doesNotContain("to do:");
    }

    @Test
    void slurm() throws IOException {
        Shell.Ran ran =
                run(
                        "slurm",
                        """
                        #!/bin/bash
                        #SBATCH -N 2 --gpus-per-node=h100:8 --cluster-constraint=a
                        srun python train.py
                        """);

        assertThat(ran.err())
                .contains("file: line 2: left out --cluster-constraint=a: `stoker submit --server");
        assertThat(ran.out())
                .startsWith("# left out:\n#   line 2  --cluster-constraint=a")
                .endsWith(
                        """
                        name: file
                        workers: 2
                        gpus: "H100:8"
                        onePerNode: true
                        workdir: %1$s
                        env:
                          SLURM_GPUS_PER_NODE: "h100:8"
                          SLURM_SUBMIT_DIR: %1$s
                        launcher: batch
                        run: |
                          #!/bin/bash
                          #SBATCH -N 2 --gpus-per-node=h100:8 --cluster-constraint=a
                          srun python train.py
                        retries:
                          max: 0
                          exitCodes:
                            requeue: []
                            hold: []
                            fail: []
                        """
                                .formatted(folder));
    }

    @Test
    void skypilot() throws IOException {
        prints(
                run(
                        "skypilot",
                        """
                        name: finetune
                        num_nodes: 2
                        resources:
                          infra: aws
                          accelerators: {H100: 8}
                          cpus: 32+
                          memory: 256+
                          ports: 8081
                        envs: {MODEL: 13b}
                        setup: pip install -r requirements.txt
                        run: |
                          torchrun --nnodes=$SKYPILOT_NUM_NODES train.py
                        """),
                """
                # approximated:
                #   line 2   num_nodes        `workers`: in SKYPILOT_NODE_IPS all but the first are names of nodes
                #   line 8   resources.ports  the program keeps its number, which `stoker port-forward JOB NUMBER` reaches; `ports` lets the node choose one
                #   line 10  setup            `run`: it comes first at each start; to cache what it installs, move that into `setup` with a `setupKey`
                # left out:
                #   line 4   resources.infra  `nodeSelector` chooses nodes by their labels
                name: finetune
                workers: 2
                gpus: "H100:8"
                cpus: 32
                memory: "256GiB"
                retries: 0
                onePerNode: true
                env:
                  MODEL: "13b"
                run: SCRIPT
                """);
    }

    @Test
    void skypilotPipelineAndChoices() throws IOException {
        prints(
                run(
                        "skypilot",
                        """
                        name: nightly
                        ---
                        name: train
                        resources:
                          ordered:
                            - accelerators: H100:4
                            - accelerators: A100:4
                        run: ./train.sh
                        ---
                        name: eval
                        run: ./eval.sh
                        """),
                """
                # approximated:
                #   line 5  resources.ordered  `gpus.type`: the GPUs of all choices, in their order
                name: nightly
                jobs:
                  train:
                    gpus:
                      type:
                        - H100
                        - A100
                      count: 4
                    retries: 0
                    run: SCRIPT
                  eval:
                    retries: 0
                    run: SCRIPT
                    needs:
                      - train
                """);
    }

    @Test
    void kubernetesJob() throws IOException {
        Shell.Ran ran =
                run(
                        "k8s",
                        """
                        apiVersion: v1
                        kind: ConfigMap
                        metadata: {name: settings}
                        ---
                        apiVersion: batch/v1
                        kind: Job
                        metadata:
                          name: train
                          labels: {kueue.x-k8s.io/queue-name: research, team: nlp}
                        spec:
                          parallelism: 4
                          completions: 4
                          completionMode: Indexed
                          backoffLimit: 2
                          activeDeadlineSeconds: 3600
                          template:
                            metadata:
                              annotations:
                                kueue.x-k8s.io/podset-required-topology: cloud.provider.com/topology-rack
                            spec:
                              restartPolicy: Never
                              nodeSelector: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3}
                              tolerations: [{key: gpu}]
                              containers:
                                - name: main
                                  image: pytorch/pytorch
                                  command: [python, train.py]
                                  args: ["--data=$(DATA)"]
                                  env: [{name: DATA, value: /data}]
                                  resources:
                                    limits: {nvidia.com/gpu: 8, memory: 64Gi, cpu: 500m}
                        """);
        prints(
                ran,
                """
                # approximated:
                #   line 12  spec.completions                `workers`: they start together, or none does
                # ignored:
                #   line 5   without effect here             spec.template.spec.restartPolicy, spec.template.spec.containers[0].name
                # left out:
                #   line 1   ConfigMap of v1                 this kind is not imported
                #   line 23  spec.template.spec.tolerations  it is not imported
                name: train
                queue: research
                labels:
                  team: nlp
                workers: 4
                retries: 2
                time:
                  limit: "3600s"
                topology:
                  required: rack
                image: pytorch/pytorch
                gpus: "H100:8"
                memory: "64Gi"
                cpus: "500m"
                env:
                  DATA: /data
                run: |
                  export JOB_COMPLETION_INDEX=$STOKER_RANK
                  exec python train.py --data=/data
                """);
        assertThat(ran.err()).contains("file: line 23: left out spec.template.spec.tolerations");
    }

    @Test
    void kubernetesCronJobWithTasks() throws IOException {
        prints(
                run(
                        "k8s",
                        """
                        kind: CronJob
                        metadata: {name: nightly}
                        spec:
                          schedule: "0 3 * * *"
                          concurrencyPolicy: Forbid
                          jobTemplate:
                            spec:
                              completions: 10
                              parallelism: 2
                              template:
                                spec:
                                  containers: [{name: a, command: [./clean.sh]}]
                        """),
                """
                # approximated:
                #   line 8  spec.jobTemplate.spec.completions  `array`: one task for each
                # ignored:
                #   line 1  without effect here                spec.jobTemplate.spec.template.spec.containers[0].name
                name: nightly
                schedule:
                  cron: "0 3 * * *"
                array: "0-9%2"
                retries: 6
                run:
                  - ./clean.sh
                """);
    }

    @Test
    void pytorchJob() throws IOException {
        prints(
                run(
                        "k8s",
                        """
                        apiVersion: kubeflow.org/v1
                        kind: PyTorchJob
                        metadata: {name: ddp}
                        spec:
                          nprocPerNode: "8"
                          runPolicy: {backoffLimit: 3, cleanPodPolicy: None}
                          pytorchReplicaSpecs:
                            Master:
                              replicas: 1
                              template: &pod
                                spec:
                                  containers:
                                    - name: pytorch
                                      command: [torchrun, train.py]
                                      resources: {limits: {nvidia.com/gpu: 8}}
                            Worker:
                              replicas: 3
                              template: *pod
                        """),
                """
                # ignored:
                #   line 1  without effect here  spec.runPolicy.cleanPodPolicy, spec.pytorchReplicaSpecs.Master.template.spec.containers[0].name, spec.pytorchReplicaSpecs.Worker.template.spec.containers[0].name
                name: ddp
                launcher: torchrun
                ranksPerWorker: 8
                retries: 3
                workers: 4
                gpus: 8
                env:
                  PYTHONUNBUFFERED: "1"
                  WORLD_SIZE: "32"
                run:
                  - torchrun
                  - train.py
                """);
    }

    @Test
    void torchxDryRun() throws IOException {
        prints(
                run(
                        "torchx",
                        """
                        torchx 2026-01-01 10:00:00 INFO
                        === APPLICATION ===
                        { 'metadata': {},
                          'name': 'train',
                          'roles': [ { 'args': [ '-c',
                                                 'torchrun --rdzv_endpoint '
                                                 "$${TORCHX_RANK0_HOST:=localhost}:0 --rdzv_id '${app_id}' "
                                                 '--nnodes 2 train.py'],
                                       'entrypoint': 'bash',
                                       'env': {'LOGLEVEL': '\\x57ARNING'},
                                       'image': '/home/ana',
                                       'max_retries': 2,
                                       'min_replicas': None,
                                       'mounts': [],
                                       'name': 'trainer',
                                       'num_replicas': 2,
                                       'port_map': {'c10d': 29500},
                                       'resource': { 'capabilities': {}, 'cpu': 8, 'gpu': 4, 'memMB': 1024},
                                       'retry_policy': <RetryPolicy.APPLICATION: 'APPLICATION'>}]}

                        === SCHEDULER REQUEST ===
                        whatever
                        """),
                """
                # approximated:
                #   line 17  roles[0].port_map    the program keeps its number, which `stoker port-forward JOB NUMBER` reaches; `ports` lets the node choose one
                # ignored:
                #   line 2   without effect here  roles[0].name
                name: train
                workers: 2
                gpus: 4
                cpus: 8
                memory: "1024MiB"
                retries: 2
                run: |
                  export TORCHX_RANK0_HOST=${MASTER_ADDR:-localhost}
                  exec env LOGLEVEL=WARNING bash -c 'torchrun --rdzv_endpoint ${TORCHX_RANK0_HOST:=localhost}:0 --rdzv_id '\\''train'\\'' --nnodes 2 train.py'
                """);
    }

    @Test
    void torchxRoles() throws IOException {
        prints(
                run(
                        "torchx",
                        """
                        {"name": "rl", "roles": [
                          {"name": "learner", "entrypoint": "./learn", "args": ["--id=${replica_id}"], "resource": {"gpu": 1}},
                          {"name": "actor", "entrypoint": "./act", "num_replicas": 3}]}
                        """),
                """
                name: rl
                roles:
                  - name: learner
                    workers: 1
                    gpus: 1
                  - name: actor
                    workers: 3
                retries: 0
                run: |
                  export TORCHX_RANK0_HOST=$MASTER_ADDR
                  case $STOKER_ROLE in
                  learner) exec ./learn '--id='"$STOKER_ROLE_RANK"'' ;;
                  actor) exec ./act ;;
                  esac
                """);
    }

    @Test
    void rayJob() throws IOException {
        Shell.Ran ran =
                run(
                        "ray",
                        """
                        apiVersion: ray.io/v1
                        kind: RayJob
                        metadata: {name: tune}
                        spec:
                          entrypoint: python tune.py
                          runtimeEnvYAML: |
                            pip: [requests]
                            env_vars: {A: "1"}
                          rayClusterSpec:
                            rayVersion: '2.46.0'
                            headGroupSpec: {rayStartParams: {}, template: {spec: {containers: [{name: head}]}}}
                            workerGroupSpecs:
                              - replicas: 3
                                groupName: gpus
                                template:
                                  spec:
                                    containers:
                                      - {name: worker, env: [{name: B, value: b}], resources: {limits: {nvidia.com/gpu: 1}}}
                        """);

        assertThat(ran.out())
                .contains("line 6  ", "`env`: its variables; not pip, which nodes must have")
                .contains("\nworkers: 3\n", "\ngpus: 1\n", "\nenv:\n  B: b\n  A: \"1\"\n")
                .contains("\nlauncher: batch\n", "\n  python tune.py\n");
        assertThat(ran.err()).doesNotContain("to do:");
    }

    @Test
    void raySubmission() throws IOException {
        prints(
                run(
                        "ray",
                        """
                        {"entrypoint": "python a.py", "entrypoint_num_gpus": 1, "runtime_env": {"env_vars": {"A": "b"}}}
                        """),
                """
                # approximated:
                #   line 1  entrypoint  `run`: a cluster of Ray of its own starts with it
                gpus: 1
                env:
                  A: b
                retries: 0
                run: python a.py
                """);
    }

    @Test
    void dropsNoAmountInSilence() throws IOException {
        Shell.Ran pod =
                run(
                        "k8s",
                        """
                        kind: Pod
                        spec:
                          containers:
                            - command: [./a]
                              resources: {requests: {ephemeral-storage: 10Gi}}
                        """);
        Shell.Ran ray = run("ray", "{\"entrypoint\": \"./a\", \"entrypoint_num_gpus\": 0.5}");

        assertThat(pod.err())
                .contains("approximated spec.containers[0].resources.requests.ephemeral");
        assertThat(ray.out()).contains("gpus: 0.5\n");
    }

    @Test
    void foreignTextStaysInItsComment() throws IOException {
        Shell.Ran ran = run("skypilot", "run: a\n\"x\\nheld: true\\e\": 1\n");

        assertThat(ran.out()).contains("x\\u000aheld: true\\u001b").doesNotContain("\nheld");
    }

    @Test
    void saysWhatIsLeftToWrite() throws IOException {
        Files.writeString(
                folder.resolve("file"), "kind: Pod\nspec: {containers: [{image: nginx}]}\n");

        Shell.Ran ran = new Shell(folder).run("import", "k8s", "file");

        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.out()).contains("write in `run` what the image's own entry point does");
        assertThat(ran.err()).contains("to do: run: expected what the job runs");
    }

    @Test
    void refusesWhatItCannotRead() throws IOException {
        Files.writeString(folder.resolve("file"), "kind: Service\n");
        Files.writeString(folder.resolve("broken"), "a: [\n\nb: c\n");
        Shell shell = new Shell(folder);

        assertThat(shell.run("import", "kubernetes", "file").err())
                .contains(
                        "expected one of slurm, slurm-site, skypilot, k8s, torchx, ray, found kubernetes");
        Shell.Ran service = shell.run("import", "k8s", "file");
        assertThat(service.code()).isEqualTo(ExitCode.USAGE);
        assertThat(service.err()).contains("found Service");
        assertThat(shell.run("import", "skypilot", "broken").err())
                .contains("broken: line 4, column 1: not valid YAML");
        assertThat(shell.run("import", "slurm").code()).isEqualTo(ExitCode.USAGE);
        assertThat(shell.run("import", "slurm", "nowhere.sh").code()).isEqualTo(ExitCode.NOT_FOUND);
    }
}
