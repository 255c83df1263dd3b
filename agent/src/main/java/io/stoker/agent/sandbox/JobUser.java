package io.stoker.agent.sandbox;

import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The user that workers run as, where it is another than the agent's own.
///
/// @param home its home folder, which may be missing
public record JobUser(String name, int uid, int gid, Path home) {

    /// {@return the user of this name; empty when this node has none}
    static Optional<JobUser> find(String name) {
        try {
            Process asked =
                    new ProcessBuilder("getent", "passwd", name)
                            .redirectInput(Path.of("/dev/null").toFile())
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            String line = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String[] fields = line.strip().split(":");
            return fields.length < 6
                    ? Optional.empty()
                    : Optional.of(
                            new JobUser(
                                    fields[0],
                                    Integer.parseInt(fields[2]),
                                    Integer.parseInt(fields[3]),
                                    Path.of(fields[5])));
        } catch (IOException | NumberFormatException unknown) {
            return Optional.empty();
        }
    }

    /// {@return words in front of a program that make it run as this user}
    List<String> become() {
        return List.of(
                "/usr/bin/setpriv",
                "--reuid=" + uid,
                "--regid=" + gid,
                "--init-groups",
                "--inh-caps=-all",
                "--");
    }

    /// Gives a worker what it must write to. The rest of its folder stays the agent's, which trusts
    /// what it finds there.
    ///
    /// @param others folders of its job that this node keeps
    public void take(WorkerDirectory directory, List<Path> others) throws IOException {
        for (Path above = directory.path().getParent(); above != null; above = above.getParent()) {
            if (!Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE)
                    && (int) Files.getAttribute(above, "unix:uid") != uid) {
                throw new IOException(
                        "jobUser: '%s' may not enter %s; allow it (chmod o+x), or give the agent another dataDir"
                                .formatted(name, above));
            }
        }
        Files.setPosixFilePermissions(
                directory.path(), PosixFilePermissions.fromString("rwx--x--x"));
        List<Path> all = new ArrayList<>(directory.openToWorker());
        all.addAll(others);
        give(all);
    }

    /// What is the user's already stays as it is: others of its workers may be writing there, and
    /// checkpoints count as changed when their owner is set again. Nor may a folder that one of
    /// them replaces by a link lead to files of the node; `chown` sees to that.
    private void give(List<Path> all) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("chown", "-R", "-h", "--from=0", uid + ":" + gid, "--"));
        all.forEach(one -> command.add(one.toString()));
        Process chown =
                new ProcessBuilder(command)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            chown.waitFor();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        for (Path one : all) {
            if ((int) Files.getAttribute(one, "unix:uid") != uid) {
                throw new IOException(
                        "jobUser: expected %s to be '%s's or the agent's; give it to '%s' (chown -R)"
                                .formatted(one, name, name));
            }
        }
    }

    /// Changes the variables that name the user, unless its job has some of its own.
    public void name(
            SortedMap<String, String> variables, SortedMap<String, String> asked, Path work) {
        put("USER", name, variables, asked);
        put("LOGNAME", name, variables, asked);
        put("HOME", (Files.isDirectory(home) ? home : work).toString(), variables, asked);
    }

    private static void put(
            String name,
            String value,
            SortedMap<String, String> variables,
            SortedMap<String, String> asked) {
        if (!asked.containsKey(name)) {
            variables.put(name, value);
        }
    }
}
