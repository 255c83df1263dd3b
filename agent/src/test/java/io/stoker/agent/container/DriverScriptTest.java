package io.stoker.agent.container;

import static io.stoker.agent.container.DriverScript.LIBRARIES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.container.Container.Mount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Real mounts and the real `ldconfig`. Each stand-in for `libcuda` holds a text that names it.
class DriverScriptTest {
    private static final String FILES =
            """
            library() {
              echo "char name[] = \\"driver-$2\\";" | gcc -x c -shared -Wl,-soname,libcuda.so.1 -o "$1" -
            }
            mkdir -p "it's" root/etc/alternatives root/usr/local/cuda-13/compat
            library "it's/libcuda.so.570.86" node; library compat.so image
            echo 'include /etc/ld.so.conf.d/*.conf' >root/etc/ld.so.conf
            ln -s /usr/local/cuda-13 root/etc/alternatives/cuda; ln -s /etc/alternatives/cuda root/usr/local/cuda
            """;

    private static final String LOOK =
            """
            cached=$(ldconfig -r root -p | sed -n 's/.*libcuda.so.1 .*=> //p' | head -n 1)
            echo "$cached" $(grep -aos 'driver-[a-z]*' "root$cached")
            """;

    @TempDir Path box;

    @BeforeEach
    void makeFiles() throws IOException {
        assumeTrue(
                shell("command -v gcc >/dev/null && unshare -rm echo works").equals("works"),
                "needs gcc and user namespaces");
        assertThat(shell(FILES)).isEmpty();
    }

    private String shell(String text) throws IOException {
        return run(List.of("sh", "-c", text));
    }

    private String run(List<String> command) throws IOException {
        var builder = new ProcessBuilder(command).directory(box.toFile()).redirectErrorStream(true);
        builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .strip();
    }

    private DriverScript driver(boolean forwardCompatible) {
        Path library = box.resolve("it's/libcuda.so.570.86");
        return new DriverScript(
                List.of(new Mount(library, LIBRARIES.resolve("libcuda.so.1"), false)),
                forwardCompatible);
    }

    private String beforeEngine(DriverScript driver, String text) throws IOException {
        List<String> command = new ArrayList<>(List.of("unshare", "-rm"));
        command.addAll(driver.beforeEngine(box.resolve("root")));
        command.addAll(List.of("sh", "-c", text));
        return run(command);
    }

    private String inStep(Optional<ContainerEdits> toolkit, String text) throws IOException {
        Files.writeString(box.resolve("container.driver"), driver(true).forStep(toolkit));
        String script =
                "_box=$PWD _plan=$PWD _state=$PWD _root=$PWD/root _system_path=$PATH\n"
                        + "mount --bind root root && mount --make-unbindable root\n"
                        + RootlessContainer.script("mounts.sh")
                        + RootlessContainer.script("driver.sh");
        return run(List.of("unshare", "-rm", "sh", "-c", script + "add_driver || exit\n" + text));
    }

    private Optional<ContainerEdits> toolkit(String hook) {
        ContainerEdits edits = ContainerEdits.empty();
        edits.mounts().add(new Mount(box.resolve("compat.so"), Path.of("/lib/named"), false));
        edits.environment().put("FROM", "cdi");
        edits.hooks()
                .add(
                        new ContainerEdits.Hook(
                                "createContainer",
                                "/bin/sh",
                                List.of("hook", "-c", hook),
                                List.of("A=a b")));
        return Optional.of(edits);
    }

    @ParameterizedTest
    @CsvSource({
        "580.95, true, image",
        "1000.1, true, image",
        "570.200, true, node",
        "580.95, false, node"
    })
    void theLoaderFindsTheNewestLibraryThatWorks(String version, boolean compatible, String owner)
            throws IOException {
        Files.move(
                box.resolve("compat.so"),
                box.resolve("root/usr/local/cuda-13/compat/libcuda.so." + version));

        assertThat(beforeEngine(driver(compatible), LOOK))
                .isEqualTo(LIBRARIES + "/libcuda.so.1 driver-" + owner);
    }

    @Test
    void theDriverIsReadOnlyAndStaysInARebuiltCache() throws IOException {
        String text = "touch root%s/libcuda.so.1 2>&- && echo changed; ldconfig -X -r root 2>&-\n";

        assertThat(beforeEngine(driver(true), text.formatted(LIBRARIES) + LOOK))
                .isEqualTo(LIBRARIES + "/libcuda.so.1 driver-node");
    }

    @Test
    void anImagesLinksDoNotLeadToTheNode() throws IOException {
        Path outside = Files.createDirectory(box.resolve("outside"));
        Files.createSymbolicLink(box.resolve("root/etc/ld.so.conf.d"), outside);
        Files.createSymbolicLink(box.resolve("root/usr/local/nvidia"), outside);

        assertThat(beforeEngine(driver(true), "cat root$PWD/outside/*.conf"))
                .isEqualTo(LIBRARIES.toString());
        assertThat(outside).isEmptyDirectory();
    }

    @Test
    void aStepUsesItsImagesNewerLibrary() throws IOException {
        Files.move(
                box.resolve("compat.so"),
                box.resolve("root/usr/local/cuda-13/compat/libcuda.so.580.95"));

        assertThat(inStep(Optional.empty(), LOOK))
                .isEqualTo(LIBRARIES + "/libcuda.so.1 driver-image");
    }

    @Test
    void aStepUsesTheToolkitsMountsHooksAndVariables() throws IOException {
        String text = "cmp compat.so root/lib/named; cat seen environment; ls root/usr/local";

        assertThat(inStep(toolkit("{ cat; echo $A; } >seen"), text))
                .contains("\"bundle\": \"" + box.toRealPath() + "\"}a b\nFROM=cdi\n")
                .doesNotContain("cmp", "nvidia");
    }

    @Test
    void aStepGetsTheDriverWithoutAToolkitThatWorks() throws IOException {
        String found = LIBRARIES + "/libcuda.so.1 driver-node";

        assertThat(inStep(Optional.empty(), LOOK)).isEqualTo(found);
        assertThat(box.resolve("root" + LIBRARIES)).isEmptyDirectory();
        assertThat(inStep(toolkit("echo refused; exit 1"), LOOK))
                .contains("the CDI specification failed")
                .endsWith("refused\n" + found);
    }
}
