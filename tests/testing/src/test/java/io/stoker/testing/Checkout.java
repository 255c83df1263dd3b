package io.stoker.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// A git repository with the project's test scripts, nothing to build, and the suites of a test.
final class Checkout {

    record Result(int code, String output) {}

    private final Path root;
    private final Path cache;

    Checkout(Path folder) throws Exception {
        root = folder.resolve("checkout");
        cache = folder.resolve("cache");
        for (String file :
                List.of(
                        "verify",
                        ".ci/run",
                        ".ci/checks.sh",
                        ".ci/inputs.sh",
                        ".ci/steps.sh",
                        ".ci/suites.sh",
                        "tests/system/lib.sh")) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.copy(
                    Path.of("../..", file), root.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        script(
                "deploy/toolchain.sh",
                "provide_toolchain() { JAVA_HOME=none; }; find_jdk() { echo \"$STOKER_CACHE\"; }");
        script(".ci/build", "");
        script("tests/system/test-host", "");
        Files.writeString(root.resolve(".gitignore"), "target\n");
        assertThat(run("git init -q").code()).isZero();
    }

    void script(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/bash\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    void suite(String name, String header, String body) throws IOException {
        script("tests/system/" + name + ".sh", header + "\n. tests/system/lib.sh\n" + body);
    }

    void commit() throws Exception {
        String git = "git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
        assertThat(run("git add -A && " + git + " commit -q --allow-empty -m change").code())
                .isZero();
    }

    List<String> plan() throws Exception {
        return run(".ci/run --plan").output().lines().map(line -> line.split(" ")[0]).toList();
    }

    Result run(String command) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-c", command)
                        .directory(root.toFile())
                        .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("CI|GIT_.*|STOKER_.*"));
        builder.environment().put("STOKER_CACHE", cache.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
