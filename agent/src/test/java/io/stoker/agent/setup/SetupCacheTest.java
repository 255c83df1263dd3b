package io.stoker.agent.setup;

import static io.stoker.agent.TestWaits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.files.JobFiles;
import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The cache of `setup`, with its script in a real shell.
class SetupCacheTest {
    private static final long DAY_MILLIS = 86_400_000;

    @TempDir Path data;
    private Directories directories;
    private SetupCache cache;
    private final List<Process> started = new ArrayList<>();
    private int jobs;
    private String secret = "";
    private Set<String> ofRank = Set.of();
    private Optional<List<String>> key = Optional.of(List.of());

    private record Worker(WorkerDirectory directory, Path entry, Map<String, String> variables) {
        String log() throws IOException {
            return Files.readString(directory.log());
        }
    }

    @BeforeEach
    void create() throws Exception {
        directories = Directories.below(data, "");
        cache = new SetupCache(directories);
    }

    @AfterEach
    void stop() {
        started.forEach(SetupCacheTest::kill);
    }

    private static void kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private Worker worker(String user, String setup, Map<String, String> own) throws Exception {
        var directory = new WorkerDirectory(directories.workers().resolve(++jobs + ".1.0"));
        Files.createDirectories(directory.temporary());
        Files.createDirectories(directory.work());
        var variables = new TreeMap<>(own);
        variables.put(SetupCommand.VARIABLE, setup);
        variables.put(JobSpec.SECRET + "SECRET", "stored");
        JobSpec job =
                JobSpec.named("job")
                        .withUser(user)
                        .withWorkload(new Workload.Exec(List.of("x")))
                        .withEnvironment(variables)
                        .toBuilder()
                        .setupKey(key)
                        .build();
        variables.put("STOKER_JOB_ID", "" + jobs);
        variables.put("STOKER_TMPDIR", directory.temporary().toString());
        variables.put("STOKER_NOTIFY", directory.notifications().toString());
        variables.put("SECRET", secret);
        variables.put("MASTER_PORT", "1");
        variables.put("HOME", directory.work().toString());
        cache.openDownloads(job, directory, variables);
        var start =
                new SetupCache.Start(job, directory, data, "", Set.of("HOME"), ofRank, () -> {});
        return new Worker(directory, cache.open(start, variables).orElseThrow(), variables);
    }

    private Worker worker(String setup) throws Exception {
        return worker("ada", setup, Map.of());
    }

    private Process start(Worker worker) throws Exception {
        return start(worker, data, "echo has $(ls \"$STOKER_SETUP_DIR\")");
    }

    private String run(Worker worker, Path folder, String text) throws Exception {
        assertThat(start(worker, folder, text).waitFor()).as(worker.log()).isZero();
        return worker.log();
    }

    private Process start(Worker worker, Path folder, String text) throws Exception {
        var builder =
                new ProcessBuilder(
                                SetupCache.command(worker.directory(), List.of("sh", "-c", text)))
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(worker.directory().log().toFile());
        builder.environment().putAll(worker.variables());
        started.add(builder.start());
        return started.getLast();
    }

    @Test
    void runsAgainWhenItsFolderWasDeleted() throws Exception {
        String setup = "touch \"$STOKER_SETUP_DIR/tool\"";
        Worker first = worker(setup);
        assertThat(start(first).waitFor()).isZero();
        Trees.delete(first.entry().resolve("files"));
        Worker second = worker(setup);

        assertThat(start(second).waitFor()).isZero();

        assertThat(second.log()).endsWith("has tool\n");
    }

    @ParameterizedTest
    @EnumSource
    void runsAgainWhenAFileIsDamaged(FileDamage damage) throws Exception {
        String setup = "echo run >>count; seq 500 >\"$STOKER_SETUP_DIR/tool\"";
        String program = "seq 500 | cmp - \"$STOKER_SETUP_DIR/tool\"";
        Worker first = worker(setup);
        run(first, data, program);
        Path tool = first.entry().resolve("files/tool");
        Files.writeString(tool.resolveSibling("added"), "by a job");
        assertThat(run(worker(setup), data, program)).contains("skipped");
        damage.apply(tool, Files.writeString(data.resolve("older"), "1\n"), new Random(1));

        assertThat(run(worker(setup), data, program))
                .contains(tool + " is not as the setup left it", "running again");
        assertThat(run(worker(setup), data, program)).contains("running once");
        assertThat(run(worker(setup), data, program)).contains("skipped");
        assertThat(data.resolve("count")).hasContent("run\nrun\nrun");
    }

    @Test
    void aLargeEntryIsComparedOnceADay() throws Exception {
        String setup = "head -c 17000000 /dev/urandom >\"$STOKER_SETUP_DIR/tool\"";
        Worker first = worker(setup);
        run(first, data, "true");
        assertThat(run(worker(setup), data, "true"))
                .contains("skipped")
                .doesNotContain("comparing");
        FileDamage.FLIP.apply(first.entry().resolve("files/tool"), data, new Random(1));
        Files.setLastModifiedTime(
                first.entry().resolve("checked"),
                FileTime.fromMillis(System.currentTimeMillis() - DAY_MILLIS - 1_000));

        assertThat(run(worker(setup), data, "true")).contains("comparing", "running again");
    }

    @Test
    void runsOnceForJobsThatStartTogether() throws Exception {
        List<Worker> workers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            workers.add(worker("echo run >>count; sleep 0.3; touch \"$STOKER_SETUP_DIR/tool\""));
        }
        for (Worker worker : workers) {
            start(worker);
        }

        for (int i = 0; i < workers.size(); i++) {
            assertThat(started.get(i).waitFor()).isZero();
            assertThat(workers.get(i).log()).endsWith("has tool\n");
        }
        assertThat(data.resolve("count")).hasContent("run");
    }

    @Test
    void aWaiterStartsFromNothingWhenTheSetupIsKilled() throws Exception {
        String setup =
                "echo >>tries; n=$(wc -l <tries); touch \"$STOKER_SETUP_DIR/of-$n\"; echo begun; [ $n = 2 ] || sleep 600";
        Worker first = worker(setup);
        Worker second = worker(setup);
        Process hanging = start(first);
        await().until(() -> first.log().contains("begun"));
        Process waiting = start(second);
        await().until(() -> second.log().contains("job 1 began the same setup"));

        kill(hanging);

        assertThat(waiting.waitFor()).isZero();
        assertThat(second.log()).endsWith("has of-2\n");
        assertThat(SetupCache.unfinished(first.directory())).isTrue();
        assertThat(SetupCache.unfinished(second.directory())).isFalse();
    }

    @Test
    void aFailedLineEndsTheJobAndCachesNothing() throws Exception {
        for (int i = 0; i < 2; i++) {
            Worker worker = worker("(exit 3)\ntrue");
            assertThat(start(worker).waitFor()).isEqualTo(3);
            assertThat(worker.log()).contains("failed with exit code 3").doesNotContain("\nhas");
        }
    }

    private void write(String name, String text) throws Exception {
        Files.createDirectories(data.resolve(name).getParent());
        Files.writeString(data.resolve(name), text);
    }

    @Test
    void withoutAKeyEachWorkerRunsItInAFolderOfItsOwn() throws Exception {
        key = Optional.empty();
        for (int job = 1; job <= 2; job++) {
            Worker worker = worker("echo $STOKER_JOB_ID >$STOKER_SETUP_DIR/id");

            assertThat(run(worker, data, "cat $STOKER_SETUP_DIR/id"))
                    .contains("setupKey")
                    .endsWith("finished\n" + job + "\n");
            assertThat(worker.variables().get(SetupCache.DIRECTORY))
                    .startsWith(worker.directory().path().toString());
        }
    }

    @Test
    void dependsOnItsUserTextVariablesAndSecretsButNotOnTheUpload() throws Exception {
        Path entry = worker("ada", "a", Map.of("V", "2")).entry();

        assertThat(worker("ada", "a", Map.of("V", "2", JobFiles.UPLOAD, "other")).entry())
                .isEqualTo(entry);
        assertThat(worker("bob", "a", Map.of("V", "2")).entry()).isNotEqualTo(entry);
        assertThat(worker("ada", "b", Map.of("V", "2")).entry()).isNotEqualTo(entry);
        assertThat(worker("ada", "a", Map.of("V", "3")).entry()).isNotEqualTo(entry);
        secret = "rotated";
        assertThat(worker("ada", "a", Map.of("V", "2")).entry()).isNotEqualTo(entry);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "p/q/a.whl",
                "p",
                "p/",
                "p/q/*.whl",
                "p/*/?.whl",
                "p/**/*.whl",
                "p/q/**/a.whl",
                "p/*",
                "DATA/p/q/*.whl",
                "link"
            })
    void dependsOnTheContentOfItsFiles(String name) throws Exception {
        key = Optional.of(List.of(name.replace("DATA", data.toString())));
        write("p/q/a.whl", "old");
        Files.createSymbolicLink(data.resolve("link"), Path.of("p/q/a.whl"));
        Path entry = worker("true").entry();
        write("train.py", "edited");
        write("p/q/a.whl", "old");
        assertThat(worker("true").entry()).isEqualTo(entry);

        write("p/q/a.whl", "new");

        assertThat(worker("true").entry()).isNotEqualTo(entry);
    }

    @Test
    void aFileInAMountIsReadAtItsSource() throws Exception {
        key = Optional.of(List.of("/inside/a"));
        Map<String, String> mounts = Map.of(BindMount.VARIABLE, data + "/p:/inside");
        write("p/a", "old");
        Path entry = worker("ada", "true", mounts).entry();
        write("p/a", "new");

        assertThat(worker("ada", "true", mounts).entry()).isNotEqualTo(entry);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing.txt", "*.whl", "none/*", "/proc/self/environ", "[a"})
    void aNameWithoutAPlainFileIsAnError(String name) {
        key = Optional.of(List.of(name));

        assertThatThrownBy(() -> worker("true"))
                .isInstanceOf(UnusableKey.class)
                .hasMessageContaining(name);
    }

    @Test
    void aCachedSetupSeesNoVariableOfATaskOrAWorker() throws Exception {
        secret = "key";
        String setup =
                "echo sees $V $SECRET $LR $OUT $STOKER_JOB_ID $MASTER_PORT $SLURM_PROCID >$STOKER_SETUP_DIR/a";
        for (String rate : List.of("1", "2")) {
            Worker task =
                    worker(
                            "ada",
                            setup,
                            Map.of(
                                    "V",
                                    "v",
                                    "LR",
                                    rate,
                                    "STOKER_MATRIX_NAMES",
                                    "LR",
                                    "OUT",
                                    "$STOKER_OUTPUT_DIR/a"));
            task.variables().put("SLURM_PROCID", "3");

            assertThat(run(task, data, "cat $STOKER_SETUP_DIR/a; echo $LR"))
                    .contains(rate.equals("1") ? "running once" : "skipped")
                    .endsWith("\nsees v key\n" + rate + "\n");
        }
    }

    @Test
    void theRanksOfAWorkerShareOneSetupThatSeesNoRank() throws Exception {
        key = Optional.empty();
        ofRank = Set.of("LOCAL_RANK");
        Worker worker = worker("echo shard $LOCAL_RANK >>$STOKER_SETUP_DIR/data");
        for (String rank : List.of("0", "1")) {
            worker.variables().put("LOCAL_RANK", rank);
            assertThat(run(worker, data, "cat $STOKER_SETUP_DIR/data"))
                    .endsWith("shard\n")
                    .containsOnlyOnce("shard");
        }
    }

    @Test
    void downloadsAreKeptByUserAndPrunedOnceUnused() throws Exception {
        Map<String, String> first = worker("true").variables();
        Path pip = Path.of(first.get("PIP_CACHE_DIR"));

        assertThat(Path.of(first.get("UV_CACHE_DIR"))).hasParentRaw(pip.getParent());
        assertThat(worker("other").variables()).containsEntry("PIP_CACHE_DIR", pip.toString());
        assertThat(worker("bob", "true", Map.of()).variables()).doesNotContainValue(pip.toString());
        assertThat(worker("ada", "true", Map.of("PIP_CACHE_DIR", "/mine")).variables())
                .containsEntry("PIP_CACHE_DIR", "/mine");
        var lasting = new TreeMap<>(Map.of("HOME", data.toString(), "PIP_CACHE_DIR", "" + pip));
        cache.openDownloads(JobSpec.named("job"), new WorkerDirectory(data), lasting);
        assertThat(lasting).containsOnlyKeys("HOME");

        Files.write(pip, new byte[100_000]);
        var space = new OutputSpace("", 30 * DAY_MILLIS, 50_000);
        cache.prune(space, System.currentTimeMillis(), "1.1.0"::equals);
        assertThat(pip).exists();
        cache.prune(space, System.currentTimeMillis(), _ -> false);
        assertThat(pip).doesNotExist();
    }

    @Test
    void prunesByAgeAndSizeButNeverWhatIsInUse() throws Exception {
        List<Path> entries = new ArrayList<>();
        long now = System.currentTimeMillis();
        for (int days : new int[] {50, 40, 20, 10}) {
            entries.add(worker("echo " + days).entry());
            Files.write(entries.getLast().resolve("big"), new byte[100_000]);
            entries.getLast().toFile().setLastModified(now - days * DAY_MILLIS);
        }

        cache.prune(new OutputSpace("", 30 * DAY_MILLIS, 900_000), now, "1.1.0"::equals);
        assertThat(entries).map(Files::exists).containsExactly(true, false, true, true);
        cache.prune(new OutputSpace("", 30 * DAY_MILLIS, 250_000), now, _ -> false);
        assertThat(entries).map(Files::exists).containsExactly(true, false, false, true);
        cache.prune(new OutputSpace("", 30 * DAY_MILLIS, 150_000), now, "4.1.0"::equals);
        assertThat(entries).map(Files::exists).containsExactly(false, false, false, true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkdir .venv $STOKER_SETUP_DIR/tool; pwd >.venv/home",
                "pwd >home",
                "pwd >$STOKER_SETUP_DIR/project",
                "d=$STOKER_SETUP_DIR/lib/python3/site-packages; mkdir -p $d; pwd >$d/project.pth"
            })
    void runsOnceInEachWorkerWhereItsResultNeedsTheWorkersFolder(String setup) throws Exception {
        for (int i = 0; i < 3; i++) {
            Worker worker = worker(setup);
            Path work = worker.directory().work();
            Files.writeString(work.resolve("home"), "uploaded");
            String read = "grep -rh /work . $STOKER_SETUP_DIR";

            assertThat(run(worker, work, read))
                    .contains(i == 0 ? "running once" : "running again")
                    .endsWith("finished\n" + work + "\n");
            assertThat(run(worker, work, read)).as("a later step").isEqualTo(work + "\n");
        }
    }

    @Test
    void pipsByProductsKeepTheCacheAndTheLogNamesIt() throws Exception {
        for (String expected : List.of("running once", "skipped, using this node's cache")) {
            Worker worker =
                    worker(
                            "mkdir -p build/{lib,bdist.x} a.egg-info __pycache__ $STOKER_SETUP_DIR/a >pip.log");
            assertThat(run(worker, worker.directory().work(), "true")).contains(expected);
        }
    }

    @Test
    void aSharedFolderFollowsItsLockFileBothWays() throws Exception {
        key = Optional.of(List.of("uv.lock"));
        String setup = "mkdir -p .venv; cat uv.l* >.venv/pyvenv.cfg";
        for (String version : List.of("1\n", "2\n", "1\n")) {
            Files.writeString(data.resolve("uv.lock"), version);
            assertThat(run(worker(setup), data, "cat .venv/*")).endsWith("finished\n" + version);
        }
        assertThat(run(worker(setup), data, "rm -r .venv")).contains("skipped");
        assertThat(run(worker(setup), data, "cat .venv/*"))
                .endsWith("finished\n1\n")
                .doesNotContain("waiting");
    }

    @Test
    void runsInEachWorkerWhereItLeavesAFileInItsTemporaryDirectory() throws Exception {
        for (int i = 0; i < 2; i++) {
            Worker worker = worker("echo weights >$STOKER_TMPDIR/model; mkdir $STOKER_SETUP_DIR/a");
            assertThat(run(worker, data, "cat $STOKER_TMPDIR/model")).endsWith("\nweights\n");
        }
    }

    @Test
    void leftoversInItsTemporaryDirectoryKeepTheCache() throws Exception {
        String setup =
                "cd $STOKER_TMPDIR; mktemp -p .; touch uv-1.lock a.tar; rm a.tar; mkdir -p hsperfdata_ada node-compile-cache/a $STOKER_SETUP_DIR/a";
        assertThat(run(worker(setup), data, "true")).contains("running once");
        assertThat(run(worker(setup), data, "true")).contains("skipped");
    }
}
