package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.stoker.dist.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The command on file systems with the rules of Windows and macOS, against real workers.
@Timeout(240)
class PortableClientIT {
    private static final String WINDOWS = "Windows 11";
    private static final String MACOS = "Mac OS X";

    @TempDir private static Path data;
    private static TwoNodes cluster;
    private FileSystem disk;
    private Path project;
    private Shell shell;

    @BeforeAll
    static void start() {
        cluster = TwoNodes.start(data);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void closeDisk() throws IOException {
        disk.close();
    }

    private void use(String system) throws IOException {
        disk =
                Jimfs.newFileSystem(
                        system.equals(WINDOWS)
                                ? Configuration.windows()
                                : Configuration.osX().toBuilder()
                                        .setAttributeViews("posix")
                                        .build());
        project = Files.createDirectory(disk.getPath("my project").toAbsolutePath());
        shell =
                new Shell(project)
                        .property("os.name", system)
                        .set("USERPROFILE", project.resolve("home").toString())
                        .set("STOKER_SERVER", cluster.url());
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(project.resolve(name).getParent());
        Files.writeString(project.resolve(name), text);
    }

    private Shell.Ran run(String... words) {
        Shell.Ran ran = shell.run(words);
        assertThat(ran.code()).as(ran.toString()).isZero();
        return ran;
    }

    @ParameterizedTest
    @ValueSource(strings = {WINDOWS, MACOS})
    void signsInAndStartsInTheWorkersDirectory(String system) throws IOException {
        use(system);
        shell.typing("token\r\n");
        run("login", cluster.url());
        shell.typing("").set("STOKER_SERVER", "").set("PATH", project.toString());
        write("job.sh", "#!/bin/sh\nuname\n");

        assertThat(run("run", "--", "pwd").out()).endsWith("/work\n");
        assertThat(run("run", "--workdir", "/usr", "--", "pwd").out()).isEqualTo("/usr\n");
        assertThat(run("submit", "job.sh", "-f").out()).contains("Linux");
        assertThat(shell.run("up").err()).contains("needs Linux");
    }

    @ParameterizedTest
    @ValueSource(strings = {WINDOWS, MACOS})
    void uploadsWhatGitDoesNotIgnore(String system) throws IOException {
        use(system);
        write(".gitignore", "src/a/*.bin\r\n");
        write("src/a/big.bin", "");
        write("src/a/train.py", "");
        String job =
                "upload: .\r\nworkdir: %s\r\nrun: |\r\n  ls\r\n"
                        .formatted(disk.getPath("src", "a"));
        Files.writeString(project.resolve("job.yaml"), job, StandardCharsets.UTF_16);

        assertThat(run("submit", "job.yaml", "-f").out())
                .contains("train.py")
                .doesNotContain("big.bin");
    }

    @Test
    void aScriptFromWindowsRuns() throws IOException {
        use(WINDOWS);
        write("train.sh", "#!/bin/sh\nprintf %s \"$1\"\n");
        write("crlf.sh", "cd .\r\n");

        assertThat(run("run", "--upload", ".", "--", ".\\train.sh", "a\\b").out())
                .startsWith("a\\b");
        assertThat(run("run", "--upload", ".", "--", "bash", "crlf.sh").err()).contains("CRLF");
        assertThat(shell.run("submit", "a?.yaml").err()).contains("expected a path");
    }

    @ParameterizedTest
    @ValueSource(strings = {WINDOWS, MACOS})
    void copiesEveryFileWhateverItsName(String system) throws IOException {
        use(system);
        String script =
                """
                cd "$STOKER_OUTPUT_DIR"; mkdir D d; ln -s D link
                for name in D/x d/x A a 10:30 nul.txt dot. '..\\up'; do printf %s "$name" >"$name"; done
                """;
        String job = run("submit", "--wait", "--parsable", "--", "sh", "-c", script).out().strip();
        run("cp", job + ":", "out");

        assertThat(run("cp", job + ":", "out").err()).contains("Renamed a to a~2");

        List<String> contents = new ArrayList<>();
        try (Stream<Path> all = Files.walk(project.resolve("out"))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.add(Files.readString(file));
            }
        }
        assertThat(contents)
                .containsExactlyInAnyOrder(
                        "D/x", "d/x", "A", "a", "10:30", "nul.txt", "dot.", "..\\up");
        run("cp", job + ":10:30", ".");
        assertThat(project.resolve(system.equals(WINDOWS) ? "10%3A30" : "10:30")).exists();
        assertThat(project.resolve(system.equals(WINDOWS) ? "out/%6Eul.txt" : "out/link/x"))
                .exists();
    }

    @Test
    void theSshEntryOfWindowsNeedsNoShell(@TempDir Path home) throws IOException {
        use(WINDOWS);
        String job = run("submit", "--parsable", "--", "sleep", "200").out().strip();
        shell =
                new Shell(home)
                        .property("os.name", WINDOWS)
                        .set("USERPROFILE", home.toString())
                        .set("STOKER_SERVER", cluster.url());
        Awaitility.await().until(() -> shell.run("ssh", job, "--", "true").code() == 0);
        run("cancel", job);

        assertThat(home.resolve(".ssh/config")).content().startsWith("Include \"stoker/stoker-*\"");
        assertThat(home.resolve(".ssh/stoker/stoker-" + job))
                .content()
                .contains("/bin/java.exe\" \"@", "\"-Dstoker.env.STOKER_SERVER=" + cluster.url());
    }

    @Test
    void variablesAndSecretsReachTheJob() throws IOException {
        use(WINDOWS);
        Files.writeString(
                project.resolve(".env"),
                "A=file\r\nB=file\r\nC=hidden-file\r\n",
                StandardCharsets.UTF_16);
        shell.typing("hidden-stored");
        run("secret", "set", "E");
        shell.typing("").set("D", "hidden-local");
        String options =
                " --env-file .env -e B=flag --secret C --secret D --secret E -- printenv A B C D E";
        run(("submit --dry-run" + options).split(" "));
        assertThat(run("secret", "list").out()).doesNotContain("env.");

        String job = run(("submit --wait --parsable" + options).split(" ")).out().strip();

        assertThat(run("logs", job).out())
                .endsWith("file\nflag\nhidden-file\nhidden-local\nhidden-stored\n");
        assertThat(run("job", job, "-o", "json").out()).doesNotContain("hidden-");
        shell.set("D", "changed").typing("input");
        assertThat(run(("run" + options).split(" ")).out()).contains("changed");
        assertThat(shell.run("run", "--secret", "A=hidden", "--", "true").err())
                .contains("expected only")
                .doesNotContain("hidden");
    }
}
