package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A backup holds a token that is revoked afterwards.
@Slow
class RestoredTokensIT {
    @TempDir private Path folder;

    private static String run(Shell shell, String line) {
        Shell.Ran ran = shell.run(line.split(" "));
        assertThat(ran.code()).as(line + ": " + ran).isZero();
        return ran.out();
    }

    private Shell as(Json token, LiveProcess server) {
        return new Shell(folder)
                .set("STOKER_SERVER", server.url())
                .set("STOKER_TOKEN", token.at("secret").text());
    }

    private static Json create(Shell shell, String words) {
        return JsonReader.read(run(shell, words + " -o json"));
    }

    @Test
    void noTokenCountsUntilAnAdministratorResumesIt() throws Exception {
        Json ada;
        Json eve;
        String adasKey;
        String evesKey;
        try (var first = LiveProcess.start("controller", folder, "--data-dir", "a")) {
            Files.writeString(
                    folder.resolve("chat.yaml"),
                    "{kind: Service, name: chat, replicas: 0, run: serve}");
            run(first.shell(), "submit chat.yaml");
            ada = create(first.shell(), "token create ada --role admin");
            eve = create(first.shell(), "token create eve --role admin");
            adasKey = create(as(ada, first), "key create --model chat --user ada").at("id").text();
            evesKey = create(as(eve, first), "key create --model chat --user eve").at("id").text();
            run(first.shell(), "backup saved --authority");
            run(first.shell(), "token delete " + eve.at("id").text());
        }
        Shell local = new Shell(folder);
        String resume = "token resume --all --except " + eve.at("id").text() + " --data-dir ";

        assertThat(run(local, "restore saved --data-dir b")).contains("stoker token resume");
        try (var late = LiveProcess.start("controller", folder, "--data-dir", "b")) {
            assertThat(as(eve, late).run("jobs").code()).isNotZero();
            assertThat(as(ada, late).run("jobs").code()).isNotZero();
            assertThat(run(late.shell(), "key list")).doesNotContain(adasKey, evesKey);
            assertThat(run(local, "token resume --data-dir b")).contains("eve  admin", evesKey);
            Shell.Ran typo = local.run("token resume --all --except 0 --data-dir b".split(" "));
            assertThat(typo.err()).contains("--except: expected an id");

            assertThat(run(local, resume + "b")).contains("3 resumed, 2 revoked");
            run(local, "token resume --all --data-dir b");

            assertThat(run(as(ada, late), "key list")).contains(adasKey).doesNotContain(evesKey);
            assertThat(as(eve, late).run("jobs").code()).isNotZero();
        }

        run(local, "restore saved --data-dir c");
        run(local, resume + "c");
        try (var early = LiveProcess.start("controller", folder, "--data-dir", "c")) {
            assertThat(run(as(ada, early), "key list")).contains(adasKey).doesNotContain(evesKey);
            assertThat(as(eve, early).run("jobs").code()).isNotZero();
            assertThat(folder.resolve("c/token"))
                    .hasContent(Files.readString(folder.resolve("a/token")));
        }
    }
}
