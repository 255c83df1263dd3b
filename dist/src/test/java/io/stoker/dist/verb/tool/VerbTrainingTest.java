package io.stoker.dist.verb.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.dist.Verbs;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class VerbTrainingTest {
    private static Session session(InputStream in, OutputStream out) {
        var printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        return new Session(
                in,
                printed,
                printed,
                Terminal.NONE,
                Map.of(),
                Map.of("os.name", "Linux"),
                Path.of("."));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void everyVerbRunsToItsEnd() throws Exception {
        Pipe pipe = Pipe.open();
        Session answering =
                session(InputStream.nullInputStream(), Channels.newOutputStream(pipe.sink()));
        var answers = new FutureTask<>(() -> CannedController.run(answering));
        Thread.ofPlatform().daemon().start(answers);
        var failures = new ByteArrayOutputStream();

        try (var in = Channels.newInputStream(pipe.source())) {
            VerbTraining.run(new CommandTree(Verbs.all()), session(in, failures));
        }

        assertThat(failures.toString(StandardCharsets.UTF_8)).isEmpty();
        assertThat(answers.get()).isZero();
    }
}
