package io.stoker.agent.container;

import io.stoker.agent.container.Container.Mount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The calls of `driver.sh` that install NVIDIA's driver in a container.
///
/// @param files the driver's, as Stoker has found them
/// @param forwardCompatible whether the node's GPUs work with an image's newer `libcuda`
public record DriverScript(List<Mount> files, boolean forwardCompatible) {
    /// Where images made for GPUs look for the driver's libraries.
    public static final Path LIBRARIES = Path.of("/usr/local/nvidia/lib64");

    private static final Pattern VERSION = Pattern.compile("libcuda\\.so\\.(\\d+)\\..+");

    private static final String BEFORE_ENGINE =
            """
            _root=$1 _image=image; shift
            fail() { echo "stoker: $1" >&2; exit 126; }
            (PATH=/usr/sbin:/usr/bin:/sbin:/bin:$PATH; umask 022; %s) </dev/null >&2 ||
              fail "image: cannot mount the driver's libraries in $_driver"
            exec "$@"
            """;

    /// {@return whether the script mounts this file, and not the engine}
    public static boolean isLibrary(Mount file) {
        return LIBRARIES.equals(file.target().getParent());
    }

    /// {@return the words in front of the engine; none without libraries}
    List<String> beforeEngine(Path root) throws IOException {
        if (files.stream().noneMatch(DriverScript::isLibrary)) {
            return List.of();
        }
        String text =
                RootlessContainer.script("mounts.sh")
                        + RootlessContainer.script("driver.sh")
                        + BEFORE_ENGINE.formatted(libraries("bind,ro"));
        return List.of("/bin/sh", "-c", text, "stoker-driver", root.toString());
    }

    /// {@return the text that `rootless.sh` runs}
    ///
    /// @param toolkit what a CDI specification gives every container; tried first
    public String forStep(Optional<ContainerEdits> toolkit) {
        StringBuilder text = new StringBuilder();
        toolkit.ifPresent(edits -> text.append(calls(edits)).append("try_toolkit && return\n"));
        for (Mount file : files) {
            if (!isLibrary(file)) {
                text.append(call("present", file.source()))
                        .append(" && ")
                        .append(call("add_mount", file.source(), file.target(), ""))
                        .append(" 2>/dev/null\n");
            }
        }
        boolean any = files.stream().anyMatch(DriverScript::isLibrary);
        return text.append(any ? libraries("bind") : "true").append('\n').toString();
    }

    private static String calls(ContainerEdits toolkit) {
        List<String> calls = new ArrayList<>(List.of("true"));
        toolkit.mounts()
                .forEach(one -> calls.add(call("add_mount", one.source(), one.target(), "")));
        for (ContainerEdits.Hook hook : toolkit.hooks()) {
            if (hook.stage().equals("createContainer")) {
                List<String> words = new ArrayList<>(hook.env());
                words.add(hook.path());
                hook.args().stream().skip(1).forEach(words::add);
                calls.add(call("run_hook", words.toArray()));
            }
        }
        toolkit.environment()
                .forEach((name, value) -> calls.add(call("add_variable", name + "=" + value)));
        return "toolkit() {\n" + String.join(" &&\n", calls) + "\n}\n";
    }

    private String libraries(String bindOptions) {
        List<Object> words = new ArrayList<>(List.of(bindOptions, majorVersion().orElse("")));
        files.stream()
                .filter(DriverScript::isLibrary)
                .forEach(one -> words.addAll(List.of(one.source(), one.target().getFileName())));
        return call("install_libraries", words.toArray());
    }

    /// After an upgrade, files of the old version may be left; the link names the one in use.
    private Optional<String> majorVersion() {
        return files.stream()
                .filter(one -> forwardCompatible && one.target().endsWith("libcuda.so.1"))
                .map(one -> VERSION.matcher(String.valueOf(one.source().getFileName())))
                .filter(Matcher::matches)
                .map(found -> found.group(1))
                .findFirst();
    }

    private static String call(String function, Object... words) {
        return Stream.of(words)
                .map(word -> " '" + word.toString().replace("'", "'\\''") + "'")
                .collect(Collectors.joining("", function, ""));
    }
}
