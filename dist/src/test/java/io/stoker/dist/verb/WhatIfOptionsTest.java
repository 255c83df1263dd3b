package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.protocol.net.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `stoker whatif` and `stoker replay` say to command lines that cannot be meant.
class WhatIfOptionsTest {

    @TempDir private Path folder;

    private void refuses(int code, String message, String... words) {
        Shell.Ran ran = new Shell(folder).set("STOKER_SERVER", FreePorts.nextAddress()).run(words);
        assertThat(ran.code()).as(ran.err()).isEqualTo(code);
        assertThat(ran.err()).contains(message);
    }

    @Test
    void saysWhatGoesTogether() {
        refuses(ExitCode.USAGE, "add --add-nodes N", "whatif", "--gpus", "8");
        refuses(ExitCode.USAGE, "requires --data-dir", "whatif", "--since", "2h");
        refuses(ExitCode.USAGE, "--for needs --load forecast", "whatif", "--for", "2h");
    }

    @Test
    void saysWhichValueIsWrong() {
        refuses(ExitCode.USAGE, "expected KEY=VALUE, found fair", "whatif", "--set", "fair");
        refuses(ExitCode.USAGE, "--quota: expected a number", "whatif", "--quota", "a=many");
        refuses(ExitCode.USAGE, "--add-nodes", "whatif", "--add-nodes", "0");
        refuses(
                ExitCode.USAGE,
                "--since: expected a time",
                "whatif",
                "--data-dir",
                "x",
                "--since",
                "y");
    }

    @Test
    void saysHowMachinesCannotBe() {
        refuses(
                ExitCode.USAGE,
                "--failure-factor: expected 0.001 to 1000, found 0",
                "whatif",
                "--failure-factor",
                "0");
        refuses(
                ExitCode.USAGE,
                "--checkpoint: expected 1s or more, found 500ms",
                "whatif",
                "--checkpoint",
                "500ms");
        refuses(ExitCode.USAGE, "--world: expected KEY=VALUE", "whatif", "--world", "speed");
    }

    @Test
    void saysWhereThereIsNoJournal() {
        refuses(ExitCode.FAILURE, "there is no such directory", "whatif", "--data-dir", "none");
        refuses(ExitCode.FAILURE, "there is no such directory", "replay", "none");
        refuses(ExitCode.FAILURE, "expected a journal, found none", "replay", ".");
        refuses(ExitCode.USAGE, "expected one data directory, found none", "replay");
    }
}
