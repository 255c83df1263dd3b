package io.stoker.agent.setup;

import static io.stoker.agent.TestWaits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.files.JobFiles;
import io.stoker.spec.text.ShellText;
import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    private record Worker(WorkerDirectory directory, Path entry, Map<String, String> variables) {
        String log() throws IOException {
            return Files.readString(directory.log());
        }
    }

    @BeforeEach
    void create() throws IOException {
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

    private Worker worker(String user, String setup, Map<String, String> own) throws IOException {
        var directory = new WorkerDirectory(directories.workers().resolve(++jobs + ".1.0"));
        Files.createDirectories(directory.temporary());
        Files.createDirectories(directory.work());
        var variables = new TreeMap<>(own);
        variables.put(SetupCommand.VARIABLE, setup);
        JobSpec job =
                JobSpec.named("job")
                        .withUser(user)
                        .withWorkload(new Workload.Exec(List.of("x")))
                        .withEnvironment(variables);
        variables.put("STOKER_JOB_ID", "" + jobs);
        variables.put("STOKER_TMPDIR", directory.temporary().toString());
        variables.put("STOKER_NOTIFY", directory.notifications().toString());
        variables.put("SECRET", secret);
        Path entry = cache.open(job, directory, data, "", variables, ofRank).orElseThrow();
        return new Worker(directory, entry, variables);
    }

    private Worker worker(String setup) throws IOException {
        return worker("ada", setup, Map.of());
    }

    private Process start(Worker worker) throws IOException {
        return start(worker, data, "echo has $(ls \"$STOKER_SETUP_DIR\")");
    }

    private String run(Worker worker, Path folder, String text) throws Exception {
        String ofAgent =
                Files.exists(worker.directory().log()) && worker.log().contains("not cached")
                        ? worker.log()
                        : "";
        assertThat(start(worker, folder, text).waitFor()).as(worker.log()).isZero();
        return ofAgent + worker.log();
    }

    private Process start(Worker worker, Path folder, String text) throws IOException {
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

    @Test
    void dependsOnWhatItNamesAndOnNothingElse() throws IOException {
        String setup = ". \"$STOKER_SETUP_DIR/activate\"; sh install.sh >> out.log";
        Files.writeString(data.resolve("install.sh"), "pip install -r needs.txt torch==$VERSION");
        Files.writeString(data.resolve("needs.txt"), "numpy");
        Path entry = worker("ada", setup, Map.of("VERSION", "2")).entry();
        Files.writeString(data.resolve("out.log"), "more");
        Map<String, String> edited = Map.of("VERSION", "2", "LR", "1", JobFiles.UPLOAD, "other");

        assertThat(worker("ada", setup, edited).entry()).isEqualTo(entry);
        assertThat(worker("bob", setup, edited).entry()).isNotEqualTo(entry);
        assertThat(worker("ada", setup, Map.of("VERSION", "3")).entry()).isNotEqualTo(entry);
        assertThat(worker("ada", "pip install .", edited).entry())
                .isNotEqualTo(
                        worker("ada", "pip install .", Map.of(JobFiles.UPLOAD, "one")).entry());
        Files.writeString(data.resolve("needs.txt"), "scipy");
        assertThat(worker("ada", setup, edited).entry()).isNotEqualTo(entry);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo $STOKER_JOB_ID",
                "sh outer.sh",
                ". ./inner.sh",
                "DATA/outer.sh",
                "cd sub; sh harmless.sh",
                "eval echo \\$$(echo stoker_job_id | tr a-z A-Z)",
                "n=$(echo stoker_job_id | tr a-z A-Z); echo ${!n}",
                "env | grep -i ^stoker_job_id | cut -d= -f2",
                "set | grep -i ^stoker_job_id | cut -d= -f2",
                "echo \"`./program`\"",
                "cat <<END\n$(./program)\nEND\n:",
                "if true; then X=1 ./program; fi",
                "f() { ./program; }; f",
                "cat <(./program)",
                "echo ./program | sh",
                "bash -ec './program'",
                "find . -name program -exec {} \\;",
                "case a in a) ./program;; esac",
                "[[ a && b ]] && ./program"
            })
    void eachJobGetsItsOwnResultHoweverItReadsItsId(String reading) throws Exception {
        script("outer.sh", "#!/bin/sh\nsh inner.sh");
        script("inner.sh", "echo $STOKER_JOB_ID");
        script("harmless.sh", "true");
        script("sub/harmless.sh", "echo $STOKER_JOB_ID");
        script("program", "#!/usr/bin/awk -f\nBEGIN { print ENVIRON[toupper(\"stoker_job_id\")] }");
        String setup =
                "{ %s; } >$STOKER_SETUP_DIR/id".formatted(reading.replace("DATA", "" + data));

        for (int job = 1; job <= 2; job++) {
            assertThat(run(worker(setup), data, "cat $STOKER_SETUP_DIR/id"))
                    .contains("not cached, because", "running for this worker")
                    .endsWith("finished\n" + job + "\n");
        }
    }

    private void script(String name, String text) throws IOException {
        Files.createDirectories(data.resolve(name).getParent());
        Files.writeString(data.resolve(name), text + "\n").toFile().setExecutable(true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "python3 -m venv \"$STOKER_SETUP_DIR\"\npip install -r requirements.txt 'torch>=2' 2>&1 | tail",
                "uv sync --frozen # and (nothing) else",
                "set -eu; . .venv/bin/activate && python3.12 -m pip install \\\n -U pip >/dev/null",
                "eval \"$(conda shell.bash hook)\"; conda env create -q -p \"$STOKER_SETUP_DIR/env\"",
                "command -v uv || /opt/bin/pip install uv; for p in a b; do uv pip install $p & done; wait",
                "chmod +x install.sh; ./install.sh",
                "env -i PATH=\"$PATH\" python3 download.py \"$STOKER_SETUP_DIR\""
            })
    void ordinaryInstallationsAreShared(String setup) throws IOException {
        script("install.sh", "#!/usr/bin/env bash\npip install -r requirements.txt");
        script("requirements.txt", "numpy");
        script("Makefile", "train:\n\techo $$SLURM_JOB_ID");
        Worker first = worker("ada", setup, Map.of("LR", "1"));

        assertThat(first.directory().log()).doesNotExist();
        assertThat(worker("ada", setup, Map.of("LR", "2")).variables())
                .containsEntry(SetupCache.DIRECTORY, first.entry() + "/files");
    }

    @Test
    void anImportedSkyPilotTaskIsShared() throws IOException {
        String text =
                """
                export SKYPILOT_NODE_RANK=$STOKER_RANK
                export SKYPILOT_NODE_IPS=$(sed 's/a/b/' "$STOKER_GANG_FILE")
                if [ . -ef "${STOKER_NOTIFY%/*}/work" ]; then cd "$STOKER_SETUP_DIR/workdir" || exit; fi
                pip install 'a b'
                """;
        assertThat(worker(ShellText.line(List.of("bash", "-c", text))).directory().log())
                .doesNotExist();
    }

    @Test
    void secretsInstallersVariablesAndFilesBehindVariablesCount() throws IOException {
        String setup = "pip install --extra-index-url $SECRET -r $LISTS/needs.txt";
        Map<String, String> lists = Map.of("LISTS", data + "/lists");
        script("lists/needs.txt", "numpy");
        List<Path> entries = new ArrayList<>(List.of(worker("ada", setup, lists).entry()));
        secret = "rotated";
        entries.add(worker("ada", setup, lists).entry());
        script("lists/needs.txt", "scipy");
        entries.add(worker("ada", setup, lists).entry());
        entries.add(worker("ada", setup, Map.of("LISTS", data + "/lists", "PIP_PRE", "1")).entry());

        assertThat(entries).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cp -r $SHARE", "rsync -a $SHARE/", "cp -r $SHARE/*"})
    void aCopyOfASharedFolderIsMadeAgainWhenAFileInItChanges(String copy) throws IOException {
        String setup = copy + " $STOKER_SETUP_DIR";
        Map<String, String> share = Map.of("SHARE", data + "/share");
        script("share/train/labels", "cat");
        Path first = worker("ada", setup, share).entry();
        assertThat(worker("ada", setup, share).entry()).isEqualTo(first);

        script("share/train/labels", "tiger");

        assertThat(worker("ada", setup, share).entry()).isNotEqualTo(first);
    }

    @Test
    void runsForEachRankWhereItUsesTheRank() throws Exception {
        ofRank = Set.of("LOCAL_RANK");
        Worker worker = worker("echo shard $LOCAL_RANK >$STOKER_SETUP_DIR/data");
        assertThat(SetupCache.isUnshared(worker.directory())).isTrue();
        for (String rank : List.of("0", "1")) {
            worker.variables().put("LOCAL_RANK", rank);
            assertThat(run(worker, data, "cat $STOKER_SETUP_DIR/data"))
                    .endsWith("shard " + rank + "\n");
        }
    }

    @Test
    void prunesByAgeAndSizeButNeverWhatIsInUse() throws IOException {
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
