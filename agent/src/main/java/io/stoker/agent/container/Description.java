package io.stoker.agent.container;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Writes `config.json` of the OCI runtime specification, version 1.0.2.
final class Description {

    /// What root may do in a container: change owners and rights of files and become another user,
    /// but nothing to the node. The usual ones of containers, less raw sockets and making devices.
    private static final List<String> CAPABILITIES =
            List.of(
                    "CAP_CHOWN",
                    "CAP_DAC_OVERRIDE",
                    "CAP_FOWNER",
                    "CAP_FSETID",
                    "CAP_KILL",
                    "CAP_NET_BIND_SERVICE",
                    "CAP_SETFCAP",
                    "CAP_SETGID",
                    "CAP_SETPCAP",
                    "CAP_SETUID",
                    "CAP_SYS_CHROOT");

    /// Files of the kernel that tell or change what is not the container's.
    private static final List<String> MASKED =
            List.of("/proc/kcore", "/proc/keys", "/proc/timer_list", "/sys/firmware");

    private static final List<String> READ_ONLY =
            List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

    private static final int HOOK_TIMEOUT_SECONDS = 120;

    private Description() {}

    /// @param hidden a folder that programs inside do not see
    static byte[] json(Container.Inside inside, Path hidden) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = new JsonFactory().createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("ociVersion", "1.0.2");
            process(json, inside);
            json.writeObjectFieldStart("root");
            json.writeStringField("path", "root");
            json.writeEndObject();
            mounts(json, inside);
            linux(json, inside, hidden);
            hooks(
                    json,
                    Stream.concat(stayInMemoryGroup(inside), inside.edits().hooks().stream())
                            .toList());
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    /// {@return the `process` of a `config.json` with another program}
    ///
    /// @param terminal the value of `TERM`, if it gets a terminal
    static byte[] exec(Path config, Optional<String> terminal, List<String> argv)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JsonFactory factory = new JsonFactory();
        try (JsonParser from = factory.createParser(config.toFile());
                JsonGenerator json = factory.createGenerator(bytes)) {
            from.nextToken();
            while (!"process".equals(from.nextFieldName())) {
                if (from.nextToken() == null) {
                    throw new IOException("its container is not running yet; try again");
                }
                from.skipChildren();
            }
            from.nextToken();
            json.writeStartObject();
            for (String field = from.nextFieldName(); field != null; field = from.nextFieldName()) {
                from.nextToken();
                switch (field) {
                    case "terminal" -> json.writeBooleanField(field, terminal.isPresent());
                    case "args" -> {
                        from.skipChildren();
                        texts(json, field, argv);
                    }
                    case "env" -> texts(json, field, variables(from, terminal));
                    default -> {
                        json.writeFieldName(field);
                        json.copyCurrentStructure(from);
                    }
                }
            }
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static List<String> variables(JsonParser from, Optional<String> terminal)
            throws IOException {
        List<String> variables = new ArrayList<>();
        while (from.nextToken() == JsonToken.VALUE_STRING) {
            variables.add(from.getText());
        }
        terminal.ifPresent(type -> {
            variables.removeIf(one -> one.startsWith("TERM="));
            variables.add("TERM=" + type);
        });
        return variables;
    }

    private static void process(JsonGenerator json, Container.Inside inside) throws IOException {
        json.writeObjectFieldStart("process");
        json.writeBooleanField("terminal", false);
        json.writeObjectFieldStart("user");
        json.writeNumberField("uid", inside.uid());
        json.writeNumberField("gid", inside.gid());
        json.writeArrayFieldStart("additionalGids");
        for (int group : inside.groups()) {
            json.writeNumber(group);
        }
        json.writeEndArray();
        json.writeEndObject();
        limits(json, inside.limits());
        texts(json, "args", inside.argv());
        texts(
                json,
                "env",
                inside.environment().entrySet().stream()
                        .map(one -> one.getKey() + "=" + one.getValue())
                        .toList());
        json.writeStringField("cwd", inside.directory().toString());
        json.writeObjectFieldStart("capabilities");
        for (String set : List.of("bounding", "effective", "permitted")) {
            texts(json, set, inside.uid() == 0 ? CAPABILITIES : List.of());
        }
        json.writeEndObject();
        json.writeBooleanField("noNewPrivileges", true);
        json.writeEndObject();
    }

    private static void limits(JsonGenerator json, List<String> limits) throws IOException {
        json.writeArrayFieldStart("rlimits");
        for (String limit : limits) {
            String[] parts = limit.replace("unlimited", Long.toUnsignedString(-1)).split("[=:]");
            json.writeStartObject();
            json.writeStringField("type", "RLIMIT_" + parts[0].toUpperCase(Locale.ROOT));
            json.writeNumberField("soft", new BigInteger(parts[1]));
            json.writeNumberField("hard", new BigInteger(parts[2]));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void mounts(JsonGenerator json, Container.Inside inside) throws IOException {
        json.writeArrayFieldStart("mounts");
        mount(json, "proc", "proc", "/proc", List.of("nosuid", "noexec", "nodev"));
        mount(json, "tmpfs", "tmpfs", "/dev", List.of("nosuid", "mode=755", "size=65536k"));
        mount(
                json,
                "devpts",
                "devpts",
                "/dev/pts",
                List.of("nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620"));
        mount(json, "sysfs", "sysfs", "/sys", List.of("nosuid", "noexec", "nodev", "ro"));
        mount(
                json,
                "tmpfs",
                "tmpfs",
                "/sys/fs/cgroup",
                List.of("nosuid", "noexec", "nodev", "mode=755", "size=64k"));
        for (Container.Mount one : inside.mounts()) {
            mount(
                    json,
                    "bind",
                    one.source().toString(),
                    one.target().toString(),
                    one.writable()
                            ? List.of("rbind", "rslave")
                            : List.of("bind", "ro", "rprivate"));
        }
        json.writeEndArray();
    }

    private static void mount(
            JsonGenerator json, String type, String source, String target, List<String> options)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("destination", target);
        json.writeStringField("type", type);
        json.writeStringField("source", source);
        texts(json, "options", options);
        json.writeEndObject();
    }

    private static void linux(JsonGenerator json, Container.Inside inside, Path hidden)
            throws IOException {
        json.writeObjectFieldStart("linux");
        // Later mounts of the node, such as an automounter's, reach the writable folders.
        json.writeStringField("rootfsPropagation", "rslave");
        if (!inside.group().isEmpty()) {
            json.writeStringField("cgroupsPath", inside.group());
        }
        json.writeArrayFieldStart("namespaces");
        json.writeStartObject();
        json.writeStringField("type", "mount");
        json.writeEndObject();
        json.writeEndArray();
        json.writeArrayFieldStart("devices");
        for (ContainerEdits.Device device : inside.edits().devices()) {
            json.writeStartObject();
            json.writeStringField("path", device.target().toString());
            numbers(json, device.source());
            json.writeNumberField(
                    "fileMode", device.open() ? 0666 : attribute(device.source(), "mode") & 0777);
            json.writeNumberField("uid", attribute(device.source(), "uid"));
            json.writeNumberField("gid", attribute(device.source(), "gid"));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeObjectFieldStart("resources");
        json.writeArrayFieldStart("devices");
        json.writeStartObject();
        json.writeBooleanField("allow", false);
        json.writeStringField("access", "rwm");
        json.writeEndObject();
        for (ContainerEdits.Device device : inside.edits().devices()) {
            if (!device.allowed()) {
                continue;
            }
            json.writeStartObject();
            json.writeBooleanField("allow", true);
            numbers(json, device.source());
            json.writeStringField("access", "rw");
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
        texts(
                json,
                "maskedPaths",
                Stream.concat(MASKED.stream(), Stream.of(hidden.toString())).toList());
        texts(json, "readonlyPaths", READ_ONLY);
        json.writeEndObject();
    }

    /// Version 1 counts a kill for memory only in the group of its victim, and runc removes the
    /// container's group at the end. So the container moves back into the group of its worker.
    private static Stream<ContainerEdits.Hook> stayInMemoryGroup(Container.Inside inside) {
        // Input that is not read gives runc a SIGPIPE, which it passes on to the program.
        String move =
                """
                while read -r _; do :; done
                for inner in "$1"/*/cgroup.procs; do
                  while read -r pid; do echo "$pid" >"$1/cgroup.procs"; done <"$inner"
                done 2>/dev/null || :
                """;
        return inside.mounts().stream()
                .filter(mount -> mount.target().equals(Path.of("/sys/fs/cgroup/memory")))
                .map(group ->
                        new ContainerEdits.Hook(
                                "prestart",
                                "/bin/sh",
                                List.of("sh", "-c", move, "sh", group.source().toString()),
                                List.of()));
    }

    private static void hooks(JsonGenerator json, List<ContainerEdits.Hook> hooks)
            throws IOException {
        json.writeObjectFieldStart("hooks");
        for (String stage : hooks.stream().map(ContainerEdits.Hook::stage).distinct().toList()) {
            json.writeArrayFieldStart(stage);
            for (ContainerEdits.Hook hook : hooks) {
                if (hook.stage().equals(stage)) {
                    json.writeStartObject();
                    json.writeStringField("path", hook.path());
                    texts(json, "args", hook.args().isEmpty() ? List.of(hook.path()) : hook.args());
                    texts(json, "env", hook.env());
                    json.writeNumberField("timeout", HOOK_TIMEOUT_SECONDS);
                    json.writeEndObject();
                }
            }
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    private static int attribute(Path file, String name) throws IOException {
        return (int) Files.getAttribute(file, "unix:" + name);
    }

    /// A device's number as the C library packs it (`gnu_dev_major` and `gnu_dev_minor`).
    private static void numbers(JsonGenerator json, Path device) throws IOException {
        long packed = ((Number) Files.getAttribute(device, "unix:rdev")).longValue();
        json.writeStringField("type", "c");
        json.writeNumberField("major", packed >>> 8 & 0xfff | packed >>> 32 & ~0xfffL);
        json.writeNumberField("minor", packed & 0xff | packed >>> 12 & ~0xffL);
    }

    private static void texts(JsonGenerator json, String name, List<String> texts)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }
}
