package io.stoker.rules.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stoker.agent.AgentReaders;
import io.stoker.agent.notify.NotifyReaders;
import io.stoker.agent.notify.SaidLine;
import io.stoker.agent.store.StoreReaders;
import io.stoker.cli.config.ConfigReaders;
import io.stoker.cli.core.CliFailure;
import io.stoker.client.wire.WireReaders;
import io.stoker.control.decide.StateMachine;
import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.protocol.CheckpointCodec;
import io.stoker.protocol.CommandCodec;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.Seal;
import io.stoker.protocol.SnapshotCodec;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.CheckpointManifest;
import io.stoker.protocol.proto.CheckpointPiece;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.Heartbeat;
import io.stoker.protocol.proto.Node;
import io.stoker.protocol.proto.Sealed;
import io.stoker.protocol.proto.StartWorker;
import io.stoker.protocol.proto.StopWorker;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.raft.Backup;
import io.stoker.raft.api.JournalException;
import io.stoker.server.access.TokenText;
import io.stoker.server.api.log.RankReader;
import io.stoker.server.audit.AuditReaders;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.QueryReaders;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFormat;
import io.stoker.simulator.edge.trace.TraceSource;
import io.stoker.spec.document.BeginTimes;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Trees;
import io.stoker.spec.foreign.ForeignSystem;
import io.stoker.spec.foreign.ImportException;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.slurm.SlurmOptions;
import io.stoker.spec.workflow.WorkflowFile;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import io.stoker.trust.Authority;
import io.stoker.trust.Holder;
import io.stoker.trust.JoinToken;
import io.stoker.trust.KeyRequest;
import io.stoker.trust.TrustReaders;
import io.stoker.trust.UntrustedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Seeded
@Timeout(300)
class DecodersFuzzTest {

    /// More by hand: `-Dstoker.fuzz=1000000`.
    static final int INPUTS = Integer.getInteger("stoker.fuzz", 1_000);

    private static final long SEED = Seeds.of(1);
    private static final JobFile.Defaults DEFAULTS =
            new JobFile.Defaults(1_766_000_000_000L, "ana");
    private static final Path REPOSITORY = Path.of("../..");

    @TempDir Path directory;

    static void holds(List<byte[]> honest, int inputs, Trial... trials) {
        List<String> wrong = new ArrayList<>();
        for (Trial trial : trials) {
            wrong.addAll(trial.run(SEED, Seeds.count(inputs), honest));
        }
        assertThat(wrong).isEmpty();
    }

    static List<byte[]> files(String below, String ending) {
        try (Stream<Path> files = Files.list(REPOSITORY.resolve(below))) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(ending))
                    .sorted()
                    .map(DecodersFuzzTest::bytes)
                    .toList();
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    private static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    /// Commands as they stand in journals, one of each kind.
    private static List<byte[]> commands() throws IOException {
        return Files.readAllLines(
                        REPOSITORY.resolve("protocol/src/test/resources/golden/commands.txt"))
                .stream()
                .filter(line -> !line.startsWith("#") && line.contains(" = "))
                .map(line -> HexFormat.of().parseHex(line.substring(line.indexOf(" = ") + 3)))
                .toList();
    }

    @Test
    void journal() throws Exception {
        List<byte[]> commands = commands();
        StateMachine machine = new StateMachine(new ClusterState());
        List<byte[]> snapshots = new ArrayList<>();
        long index = 0;
        for (byte[] command : commands) {
            machine.apply(++index, CommandCodec.decodeOne(command));
            if (index % 10 == 0) {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                SnapshotCodec.write(machine.state().image(), out);
                snapshots.add(out.toByteArray());
            }
        }
        holds(
                commands,
                INPUTS * 5,
                Trial.bytes("command", CommandCodec::decodeOne, MalformedException.class));
        holds(
                commands.stream().map(DecodersFuzzTest::batch).toList(),
                INPUTS,
                Trial.bytes(
                        "batch", bytes -> CommandCodec.decode(bytes), MalformedException.class));
        holds(
                snapshots,
                INPUTS,
                Trial.bytes(
                        "snapshot",
                        bytes -> SnapshotCodec.read(new ByteArrayInputStream(bytes)),
                        MalformedException.class,
                        IOException.class));
    }

    /// Inputs that broke readers once.
    @Test
    void whatBrokeThemBefore() {
        String deep = "a: ".concat("{b: ".repeat(2_000));
        String emoji = "name: x\nrun: '" + " \uD83D\uDE00}\n".repeat(12) + " \uD83D";
        for (String text : List.of(deep, emoji, "[".repeat(50_000))) {
            assertThat(JobFile.parse(text, Format.YAML, DEFAULTS))
                    .isInstanceOf(JobFile.Refused.class);
            assertThat(JobFile.parse(text, Format.JSON, DEFAULTS))
                    .isInstanceOf(JobFile.Refused.class);
        }
    }

    private static byte[] batch(byte[] command) {
        try {
            return CommandCodec.encode(List.of(CommandCodec.decodeOne(command)));
        } catch (MalformedException damaged) {
            throw new AssertionError(damaged);
        }
    }

    @Test
    void wordsBetweenAgentsAndControllers() throws Exception {
        holds(
                commands(),
                INPUTS * 5,
                Trial.bytes(
                        "from agent",
                        bytes -> {
                            FromAgent message = FromAgent.parseFrom(bytes);
                            CheckpointCodec.decode(message.getCheckpoint().getReport());
                            return WordsCodec.decode(message.getRegister().getNode());
                        },
                        MalformedException.class,
                        InvalidProtocolBufferException.class,
                        IllegalArgumentException.class),
                Trial.bytes(
                        "node",
                        bytes -> WordsCodec.decode(Node.parseFrom(bytes)),
                        MalformedException.class,
                        InvalidProtocolBufferException.class),
                Trial.bytes(
                        "to agent",
                        bytes -> {
                            ToAgent message = ToAgent.parseFrom(bytes);
                            return WordsCodec.decode(message.getStart().getSpec());
                        },
                        MalformedException.class,
                        InvalidProtocolBufferException.class),
                Trial.bytes(
                        "public key",
                        bytes -> KeyRequest.verified(bytes, "n1", bytes),
                        IllegalArgumentException.class));
    }

    @Test
    void tokens() {
        String word =
                new JoinToken(
                                io.stoker.trust.Holder.Kind.NODE,
                                new byte[16],
                                new byte[32],
                                "10.0.0.1:8002",
                                "https://10.0.0.1:8000")
                        .word();
        holds(
                List.of(word.getBytes(UTF_8)),
                INPUTS * 5,
                Trial.text("token to join", JoinToken::parse, IllegalArgumentException.class));
    }

    @Test
    void jobFiles() {
        List<byte[]> honest = new ArrayList<>(files("examples", ".yaml"));
        honest.add(bytes(REPOSITORY.resolve("docs/reference/job-file.md")));
        holds(
                honest,
                INPUTS,
                Trial.text("YAML job file", text -> JobFile.parse(text, Format.YAML, DEFAULTS)),
                Trial.text("JSON job file", text -> JobFile.parse(text, Format.JSON, DEFAULTS)),
                Trial.text(
                        "workflow",
                        text -> WorkflowFile.parse(Trees.read(text, Format.YAML), DEFAULTS),
                        io.stoker.spec.document.MalformedException.class),
                Trial.text(
                        "YAML",
                        text -> Trees.yaml("file", text).map(TreeJson::of),
                        io.stoker.spec.document.MalformedException.class),
                Trial.text("JSON", JsonReader::read, JsonReader.JsonException.class));
        holds(
                List.of(
                        "1h30m".getBytes(UTF_8),
                        "2.5GiB".getBytes(UTF_8),
                        "100Gbit".getBytes(UTF_8)),
                INPUTS * 5,
                Trial.text(
                        "quantities",
                        text ->
                                List.of(
                                        Quantities.durationMillis(text),
                                        Quantities.memoryMib(text),
                                        Quantities.cpuMilli(text),
                                        Quantities.networkMbps(text),
                                        Quantities.watts(text),
                                        BeginTimes.deadlineMillis(
                                                text, DEFAULTS.now(), ZoneOffset.UTC))));
    }

    @Test
    void scripts() {
        holds(
                files("examples", ".sh"),
                INPUTS,
                Trial.text(
                        "sbatch",
                        text ->
                                SlurmScript.read(
                                        new SlurmScript.Submission(
                                                text,
                                                "a.sh",
                                                List.of(),
                                                List.of(),
                                                "",
                                                Map.of(),
                                                "/home/ana",
                                                DEFAULTS.now(),
                                                () -> ZoneOffset.UTC,
                                                false))));
        holds(
                List.of(
                        "srun -n 4 --gpus-per-task=1 --output=x-%t.out python train.py"
                                .getBytes(UTF_8),
                        "squeue -u ana -o %i --noheader".getBytes(UTF_8)),
                INPUTS,
                Trial.text(
                        "Slurm's options",
                        text -> {
                            List<String> words = List.of(text.split(" ", -1));
                            return SlurmOptions.parse(
                                    words.getFirst().equals("squeue") ? "squeue" : "srun",
                                    words.subList(1, words.size()));
                        },
                        Misuse.class));
        holds(
                List.of(
                        "checkpoint step=12 path=/a/b".getBytes(UTF_8),
                        "progress 12 of 100".getBytes(UTF_8),
                        "{\"step\": 12, \"loss\": 0.5}".getBytes(UTF_8)),
                INPUTS,
                Trial.text("what workers say", SaidLine::read, IllegalArgumentException.class));
    }

    @Test
    void jobFilesOfOtherSystems() {
        List<byte[]> honest =
                Stream.of(
                                """
                                apiVersion: batch/v1
                                kind: Job
                                metadata: {name: train}
                                spec:
                                  completions: 2
                                  template:
                                    spec:
                                      containers:
                                        - name: main
                                          command: [python, train.py]
                                          resources: {limits: {nvidia.com/gpu: 8, memory: 64Gi, cpu: 500m}}
                                """,
                                """
                                name: train
                                num_nodes: 2
                                resources: {accelerators: H100:8, cpus: 16+, memory: 64+}
                                envs: {EPOCHS: 3}
                                setup: pip install torch
                                run: |
                                  torchrun --nproc-per-node 8 train.py
                                """,
                                """
                                entrypoint: python train.py --lr 0.1
                                runtime_env: {env_vars: {A: b}, working_dir: /srv}
                                entrypoint_num_gpus: 2
                                entrypoint_memory: 1073741824
                                """,
                                """
                                AppDef(name='train', roles=[Role(name='t', image='x', num_replicas=2,
                                  entrypoint='python', args=['train.py', '--n=1'], env={'A': 'b'},
                                  resource=Resource(cpu=4, gpu=8, memMB=1024))])
                                """)
                        .map(text -> text.getBytes(UTF_8))
                        .toList();
        for (ForeignSystem system : ForeignSystem.values()) {
            holds(
                    honest,
                    INPUTS / 2,
                    Trial.text(
                            system.word(),
                            text -> system.read(text, Path.of("/here"), Path.of("/home")),
                            ImportException.class));
        }
    }

    @Test
    void traces() throws Exception {
        List<byte[]> honest = new ArrayList<>(files("examples/traces", ""));
        honest.addAll(files("examples/traces/formats", ""));
        Path file = directory.resolve("trace.csv");
        for (TraceFormat format : TraceFormat.values()) {
            if (!format.ofRequests() && format != TraceFormat.JOURNAL) {
                holds(
                        honest,
                        INPUTS / 10,
                        Trial.text(
                                format.word(),
                                text -> {
                                    Files.writeString(file, text);
                                    return new TraceSource(file, format).rows(8, "H100");
                                },
                                TraceException.class));
            }
        }
    }

    private Path inFile(byte[] bytes) throws IOException {
        return Files.write(directory.resolve("input"), bytes);
    }

    @Test
    void ordersAndAnAgentsOwnFiles() {
        var start =
                StartWorker.newBuilder()
                        .setJobId(7)
                        .setEpoch(3)
                        .setSpec(WordsCodec.encode(JobSpec.named("a")))
                        .addGangNodes("n1")
                        .addGangRanks(0)
                        .setApiToken("t");
        var stop = StopWorker.newBuilder().setJobId(7).setCause("NODE");
        holds(
                List.of(
                        ToAgent.newBuilder().setStart(start).build().toByteArray(),
                        ToAgent.newBuilder().setStop(stop).build().toByteArray()),
                INPUTS * 5,
                Trial.bytes(
                        "order",
                        AgentReaders::order,
                        MalformedException.class,
                        InvalidProtocolBufferException.class));
        String lines =
                "start 7 3 0 process\nread 7 3 0 9\ncheckpoint 7 3 0 11 CAEQAQ==\nexit 7 3 0 12 0 SUCCESS x\nseen 12\nterm 4 c\nnext 13\n";
        holds(
                List.of(lines.getBytes(UTF_8)),
                INPUTS,
                Trial.text(
                        "agent's journal",
                        text -> AgentReaders.journal(inFile(text.getBytes(UTF_8))),
                        UncheckedIOException.class));
        String progress =
                "{\"step\":12,\"of\":50,\"loss\":2.1,\"checkpointStep\":10,\"checkpointPath\":\"a\"}";
        holds(
                List.of(progress.getBytes(UTF_8)),
                INPUTS,
                Trial.text(
                        "progress",
                        text -> NotifyReaders.progress(text.getBytes(UTF_8)),
                        IOException.class));
    }

    @Test
    void checkpointsAndBackups() {
        var piece =
                CheckpointPiece.newBuilder()
                        .setChunks(ByteString.copyFrom(new byte[32]))
                        .addSizes(5);
        var manifest =
                CheckpointManifest.newBuilder()
                        .setName("step-1")
                        .addEntries(CheckpointEntry.newBuilder().setDirectory(true))
                        .addEntries(CheckpointEntry.newBuilder().setPath("a").setDirectory(true))
                        .addEntries(
                                CheckpointEntry.newBuilder()
                                        .setPath("a/newest")
                                        .setLink("../model"))
                        .addEntries(
                                CheckpointEntry.newBuilder()
                                        .setPath("model")
                                        .setFile(
                                                CheckpointFile.newBuilder()
                                                        .setSize(5)
                                                        .addPieces(piece)));
        holds(
                List.of(manifest.build().toByteArray()),
                INPUTS * 5,
                Trial.bytes("manifest", StoreReaders::manifest, IOException.class));
        byte[] pack = ("STOKPACK" + "\0".repeat(88) + "PACKDONE").getBytes(UTF_8);
        holds(
                List.of(pack),
                INPUTS,
                Trial.bytes("pack", bytes -> StoreReaders.pack(inFile(bytes)), IOException.class));
        holds(
                List.of(Backup.encode(new ClusterState().image())),
                INPUTS,
                Trial.bytes("backup", bytes -> Backup.read(inFile(bytes)), JournalException.class));
    }

    @Test
    void bearerTokensAndRevocations() throws IOException {
        holds(
                List.of(TokenText.made(new SplittableRandom(1)).text().getBytes(UTF_8)),
                INPUTS,
                Trial.text("token", TokenText::parse, IllegalArgumentException.class));
        Authority authority = Authority.open(directory.resolve("ca"), InstantSource.system());
        authority.issue(Holder.node("n1"), authority.certificate().getPublicKey(), List.of());
        authority.revoke(Holder.node("n1"));
        holds(
                List.of(authority.revocations().getBytes(UTF_8)),
                INPUTS,
                Trial.text(
                        "revocations",
                        text -> TrustReaders.revocations(text, authority),
                        UntrustedException.class));
    }

    static List<byte[]> texts(String... honest) {
        return Stream.of(honest).map(text -> text.getBytes(UTF_8)).toList();
    }

    @Test
    void keysCertificatesAndSeals() throws IOException {
        Authority authority = Authority.open(directory.resolve("ca"), InstantSource.system());
        holds(
                texts(authority.keyText(), Authority.pem(authority.certificate())),
                INPUTS,
                Trial.text("certificates", TrustReaders::certificates, IOException.class),
                Trial.text("private key", TrustReaders::key, IOException.class));
        Seal seal = new Seal(1, ByteString.copyFrom(new byte[32]));
        Heartbeat said = Heartbeat.newBuilder().setSequence(7).build();
        holds(
                List.of(seal.close(Seal.From.NODE, said).toByteArray()),
                INPUTS,
                Trial.bytes(
                        "seal",
                        bytes -> {
                            var opened =
                                    seal.open(
                                            Seal.From.NODE,
                                            Sealed.parseFrom(bytes),
                                            Heartbeat.parser());
                            return assertThat(opened.orElse(said)).isEqualTo(said);
                        },
                        InvalidProtocolBufferException.class));
    }

    @Test
    void queriesAndAnswers() {
        holds(
                texts("fields=kind,status.attempts.epoch&limit=10&quick&name=a+%C3%A4", "0-7,12"),
                INPUTS,
                Trial.text("query", QueryReaders::query),
                Trial.text("ranks", RankReader::ranks));
        holds(
                texts("at:2", "id:120", "YXQ6Mg", "at:2147483647"),
                INPUTS,
                Trial.text("cursor of a list", QueryReaders::cursor));
        holds(
                texts("0-120_1-4096"),
                INPUTS,
                Trial.text("cursor of a log", RankReader::cursor, ProblemException.class));
        holds(
                texts(
                        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}",
                        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;a\r\n{}\r\n0\r\n\r\n"),
                INPUTS * 5,
                Trial.text(
                        "answer",
                        text -> WireReaders.answer(text.getBytes(UTF_8)),
                        IOException.class));
    }

    @Test
    void settingsAndAuditLogs() {
        holds(
                texts(
                        "http: 127.0.0.1:8000\nlog: {level: debug}\ngpus: 8\nheartbeat: 2s\ntls: on\n"),
                INPUTS,
                Trial.text(
                        "settings",
                        text -> ConfigReaders.settings(inFile(text.getBytes(UTF_8))),
                        CliFailure.class));
        holds(
                texts(AuditReaders.honest()),
                INPUTS,
                Trial.bytes("audit log", bytes -> AuditReaders.log(directory, bytes)));
    }
}
