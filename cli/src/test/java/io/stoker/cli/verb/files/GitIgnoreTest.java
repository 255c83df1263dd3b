package io.stoker.cli.verb.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.protocol.files.ArchiveWriter;
import io.stoker.protocol.files.FileRights;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GitIgnoreTest {
    private static final Git GIT = new Git(System.getenv());
    private static final List<String> NAMES = List.of("a", "b", "a.log", "b1", "#c", "d e");
    private static final List<String> PARTS =
            List.of(
                    "a",
                    "b",
                    "*",
                    "**",
                    "*.log",
                    "?",
                    "b[0-9]",
                    "[!a]",
                    "b[[:digit:]]",
                    "\\#c",
                    "#c",
                    "d e");

    @TempDir private Path folder;

    private String git(Path in, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("git", "-c", "core.excludesFile=/dev/null"));
        command.addAll(List.of(words));
        Process git = new ProcessBuilder(command).directory(in.toFile()).start();
        try (InputStream out = git.getInputStream()) {
            return new String(out.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Seeded
    @Test
    void agreesWithGit() throws IOException {
        assumeTrue(Files.exists(Path.of("/usr/bin/git")), "there is no git");
        git(folder, "init", "-q");
        Path root = folder.resolve("a");
        for (String outer : List.of("", "a/", "b/", "a/b/")) {
            Path inner = Files.createDirectories(root.resolve(outer));
            for (String name :
                    NAMES.subList(outer.isEmpty() || outer.equals("a/") ? 2 : 0, NAMES.size())) {
                Files.writeString(inner.resolve(name), "");
            }
        }
        for (long seed = Seeds.of(0); seed < Seeds.of(Seeds.count(150)); seed++) {
            Random random = new Random(seed);
            List<String> all = new ArrayList<>();
            for (String file :
                    List.of(".git/info/exclude", ".gitignore", "a/.gitignore", "a/a/.gitignore")) {
                all.add(rule(random) + rule(random));
                // A folder that is named is sent, also when a rule above it ignores it.
                Files.writeString(
                        folder.resolve(file),
                        all.getLast() + (file.equals(".gitignore") ? "!/a\n" : ""));
            }
            var ignore = new GitSelection(root, GIT);
            List<String> files = new ArrayList<>();
            new ArchiveWriter(
                            OutputStream.nullOutputStream(),
                            FileRights.OWN,
                            (path, isFolder) ->
                                    ignore.includes(path, isFolder)
                                            && (isFolder || files.add(path)),
                            _ -> {})
                    .write(root, "");
            assertThat(files)
                    .as("seed %d: %s", seed, all)
                    .containsExactlyInAnyOrderElementsOf(
                            git(root, "ls-files", "-o", "--exclude-standard").lines().toList());
        }
    }

    @Test
    void aWorktreeWithASubmoduleAndAnExcludesFileIsSelectedAsByGit() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/git")), "there is no git");
        String script =
                """
                g() { git -c user.name=a -c user.email=a@b -c protocol.file.allow=always "$@"; }
                g init lib; touch lib/model.json; g -C lib add .; g -C lib commit -m one
                g init main; cd main; echo '*.json' >.gitignore; g add .; g commit -m one
                echo secret >>.git/info/exclude; echo '*.swp' >../excludes
                g config core.excludesFile "$PWD/../excludes"
                g worktree add ../tree; cd ../tree; g submodule add "$PWD/../lib" lib
                touch secret a.swp a.json a.py "$(printf 'caf\\351.swp')"
                """;
        shell(script);
        Path root = folder.resolve("tree");
        var selection = new GitSelection(root, GIT);

        assertThat(sent(root, selection))
                .containsExactly(".gitignore", ".gitmodules", "a.py", "lib", "lib/model.json");
        assertThat(selection.leftOut().getFirst()).contains("a.json, a.swp, caf", "secret");
        shell("touch \"tree/$(printf 'caf\\351')\"");
        assertThatThrownBy(() -> sent(root, new GitSelection(root, GIT)))
                .hasMessageContaining("expected a name in UTF-8");
    }

    private void shell(String script) throws Exception {
        Process shell =
                new ProcessBuilder("sh", "-ec", script)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(said).isZero();
    }

    private static List<String> sent(Path root, GitSelection selection) throws IOException {
        List<String> sent = new ArrayList<>();
        new ArchiveWriter(
                        OutputStream.nullOutputStream(),
                        FileRights.OWN,
                        (path, isFolder) -> selection.includes(path, isFolder) && sent.add(path),
                        _ -> {})
                .write(root, "");
        return sent;
    }

    @Test
    void eachRepositoryHasItsOwnRulesAndTrackedFilesAreSent() throws IOException {
        assumeTrue(Files.exists(Path.of("/usr/bin/git")), "there is no git");
        Path root = folder.resolve("project");
        for (String name :
                List.of(
                        "data/set",
                        "kept.log",
                        "logs/old.log",
                        "lib/data/loader.py",
                        "lib/local")) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.createFile(root.resolve(name));
        }
        Files.writeString(root.resolve(".gitignore"), "data/\n*.log\n");
        git(root, "init", "-q");
        git(root, "add", "-f", "kept.log");
        git(root.resolve("lib"), "init", "-q", "--separate-git-dir", folder + "/lib.git");
        Files.writeString(folder.resolve("lib.git/info/exclude"), "local\n");
        var selection = new GitSelection(root, GIT);

        assertThat(sent(root, selection))
                .containsExactly(
                        ".gitignore", "kept.log", "lib", "lib/data", "lib/data/loader.py", "logs");
        assertThat(selection.leftOut().getFirst()).endsWith("data/, lib/local, logs/old.log");
        assertThat(new GitSelection(root.resolve("data"), GIT).includes("set", false)).isTrue();
    }

    @Test
    void anIgnoredFolderSendsOnlyItsTrackedFilesInAnyLetterCase() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/git")), "there is no git");
        shell(
                """
                git init -q; git config core.ignoreCase true; printf '\\357\\273\\277DATA/\\r\\n' >.gitignore
                mkdir -p data/a data/b; touch data/a/kept data/a/secret data/b/secret z; git add -f data/a/kept
                """);
        Path data = folder.resolve("data");

        assertThat(sent(folder, new GitSelection(folder, GIT)))
                .containsExactly(".gitignore", "data", "data/a", "data/a/kept", "z");
        assertThat(sent(data, new GitSelection(data, GIT))).containsExactly("a", "a/kept");
    }

    @Test
    void credentialFilesAreLeftOutAndNamed() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../python/tests/credential-files.txt"));
        List<String> expected = new ArrayList<>();
        for (String row : rows.subList(1, rows.size())) {
            String[] cells = row.split(" *\\| *", -1);
            Files.createDirectories(folder.resolve(cells[1]).getParent());
            Files.writeString(folder.resolve(cells[1]), cells[2].replace("\\n", "\n"));
            if (cells[0].equals("sent")) {
                expected.add(cells[1]);
            }
        }
        var selection = new GitSelection(folder, GIT);

        assertThat(sent(folder, selection))
                .filteredOn(path -> Files.isRegularFile(folder.resolve(path)))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(selection.leftOut())
                .singleElement()
                .asString()
                .contains("credential files: .aws/credentials, ", " .env, ", " more. ");
    }

    @Test
    void aCredentialFileThatItsRepositoryTracksIsSent() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/git")), "there is no git");
        shell(
                """
                git init -q; git init -q lib; touch .env .netrc lib/.env lib/.netrc
                git add -f .env; git -C lib add -f .netrc; ln -s /shared/keys id_rsa
                """);

        assertThat(sent(folder, new GitSelection(folder, GIT)))
                .containsExactly(".env", "id_rsa", "lib", "lib/.netrc");
    }

    private static String rule(Random random) {
        String path =
                random.ints(1 + random.nextInt(3), 0, PARTS.size())
                        .mapToObj(PARTS::get)
                        .collect(Collectors.joining("/"));
        return (random.nextInt(3) == 0 ? "!" : "")
                + (random.nextInt(4) == 0 ? "/" : "")
                + path
                + List.of("/", "/", " ", "[", "", "", "", "").get(random.nextInt(8))
                + "\n";
    }
}
