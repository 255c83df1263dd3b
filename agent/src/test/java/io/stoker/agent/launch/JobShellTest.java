package io.stoker.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.sandbox.PrivateText;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.ShellTexts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares with the real `sh` and `bash`.
class JobShellTest {
    @TempDir private Path folder;

    private record Ran(String out, String err, int code) {}

    private Ran run(List<String> argv) throws Exception {
        Files.writeString(folder.resolve("env.sh"), "WHICH=mine\nfalse\n");
        Path errors = folder.resolve("errors");
        var builder =
                new ProcessBuilder(argv).directory(folder.toFile()).redirectError(errors.toFile());
        builder.environment().put("STOKER_TMPDIR", folder.toString());
        Process shell = builder.start();
        String out = new String(shell.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        int code = shell.waitFor();
        return new Ran(out, Files.readString(errors), code);
    }

    private static List<String> inPod(String text) {
        return JobShell.command(new Workload.Script(text, List.of("a b")));
    }

    private Ran inJob(String text) throws Exception {
        Path file = Files.createTempFile(folder, "text", "");
        PrivateText program = PrivateText.of(inPod(text), file);
        program.write(file, Optional.empty());
        return run(program.argv());
    }

    private void assertLike(String text, String... shell) throws Exception {
        Ran direct =
                run(Stream.concat(Stream.of(shell), Stream.of("-c", text, "sh", "a b")).toList());
        for (Ran ran : List.of(inJob(text), run(inPod(text)))) {
            assertThat(ran.out()).as(text).isEqualTo(direct.out());
            assertThat(ran.code()).as(text).isEqualTo(direct.code());
        }
    }

    private static final List<String> COMMANDS =
            """
            false
            sh -c 'exit 3' | cat
            yes | head -n 1
            ! true
            [ -z "$1" ] && echo empty
            x=$(false; echo late); echo $x
            exec >/no/folder/log
            . ./missing
            source ./env.sh
            shift 3
            cd /no/folder
            exit 4
            set +e; false
            false & wait
            trap 'echo bye $?' EXIT
            echo 'a\\tb' $0 $# "$1" $LINENO {1..3} $STOKER_SHELL_START $STOKER_SHELL_TEXT
            cat <(echo a) - <<<c
            """
                    .lines()
                    .toList();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "%s\necho next",
                "%s || echo or\n",
                "f() { %s; echo function; }\nf 1; echo next",
                "(%s; echo subshell)\necho next",
                "for j in 1 2; do\n%s\ndone # comment"
            })
    void runsAsUnderStrictBash(String place) throws Exception {
        for (String command : COMMANDS) {
            assertLike(place.formatted(command), "bash", "-e", "-o", "pipefail");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shopt -s extglob\necho @(env).sh",
                "shopt -s expand_aliases\nalias greet='echo hello'\ngreet"
            })
    void aLineMayChangeHowLaterOnesAreRead(String text) throws Exception {
        assertLike(text, "bash", "-e");
    }

    @Test
    void theLogNamesTheLineThatEndedTheText() throws Exception {
        assertThat(inJob("echo a\n  sh -c 'exit 3' | cat\necho b"))
                .isEqualTo(
                        new Ran(
                                "a\n",
                                "stoker: line 2 failed with exit code 3: sh -c 'exit 3' | cat\n",
                                3));
        assertThat(inJob("f() {\nfalse\n}\nf").err())
                .isEqualTo("stoker: line 2 failed with exit code 1: false\n");
        assertThat(inJob("\n\n. ./env.sh").err()).contains("line 2 of ./env.sh failed");
        assertThat(inJob("false || :\nset +e\nfalse\ntrue").err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"x=$((08))", "echo $((1 / 0))", "echo ${a b}"})
    void anErrorInAnExpansionEndsTheText(String command) throws Exception {
        Ran ran = inJob("true\n" + command + "\necho on");

        assertThat(ran.out()).isEmpty();
        assertThat(ran.err()).contains("line 2");
        assertThat(ran.code()).isNotZero();
    }

    @Test
    void aFirstLineGivesItsInterpretersRules() throws Exception {
        String text = "\nfalse | true; echo $? {1,2} $1\nfalse\necho on";

        assertLike("#!/bin/bash" + text, "bash");
        assertLike("#!/usr/bin/env bash" + text, "bash");
        assertLike("#!/bin/bash -eu" + text, "bash", "-eu");
        assertLike("#!/bin/bash -eo pipefail" + text, "bash", "-eo", "pipefail");
        assertLike("#!/bin/sh" + text, "sh");
        assertLike("#!/bin/sh -e" + text, "sh", "-e");
        assertThat(inJob("#!/usr/bin/env python3\nimport sys\nprint(sys.argv[1:])").out())
                .isEqualTo("['a b']\n");
        assertThat(inJob("#!/no/such/program\ntrue").code()).isEqualTo(127);
    }

    @Test
    void withoutBashShStopsAtAFailure() throws Exception {
        String script =
                JobShell.SCRIPT
                        .replace("_shell=/bin/bash", "_shell=/none")
                        .replace("-v bash", "-v /none");

        assertThat(
                        run(
                                List.of(
                                        "/bin/sh",
                                        "-c",
                                        script,
                                        "sh",
                                        "-c",
                                        "echo $1\nfalse\necho on",
                                        "sh",
                                        "x")))
                .isEqualTo(new Ran("x\n", "", 1));
    }

    @Test
    void theLongestTextStopsAtAFailureToo() throws Exception {
        assertThat(inJob("echo a\nfalse | true\necho on\n#" + "x".repeat(131_040)))
                .isEqualTo(new Ran("a\n", "", 1));
    }

    @Test
    void aTextMayAssignTheNamesThatBashWouldIgnore() throws Exception {
        assertLike("GROUPS=4; UID=$(id -u); echo $GROUPS $UID", "sh");
    }

    @Test
    void aMigratedTextGoesOnAndExpandsBackslashes() throws Exception {
        JobSpec old = JobSpec.named("old").withWorkload(new Workload.Script("false\necho 'a\\tb'"));

        assertThat(inJob(((Workload.Script) ShellTexts.migrated(old).workload()).text()))
                .isEqualTo(new Ran("a\tb\n", "", 0));
    }

    @Test
    void anExitTrapDoesNotTakeTheCheckpointSignalFromTheProgram() throws Exception {
        String catchesUsr1 = "; echo $((0x$(sed -n 's/^SigCgt:.//p' /proc/$$/status) >> 9 & 1))";

        assertThat(inJob("trap : EXIT" + catchesUsr1).out()).isEqualTo("0\n");
        assertThat(inJob("trap : EXIT USR1" + catchesUsr1).out()).isEqualTo("1\n");
    }

    @Test
    void theTextOfAMapHasTheSameRules() throws Exception {
        var map =
                new Workload.Exec(
                        List.of(
                                "stoker-map",
                                "--",
                                "/bin/sh",
                                "-c",
                                "echo {1,2} $1; false; echo on",
                                "sh",
                                "x"));
        List<String> argv = JobShell.command(map);

        assertThat(run(argv.subList(2, argv.size())).out()).isEqualTo("1 2 x\n");
    }
}
