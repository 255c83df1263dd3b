package io.stoker.agent.sandbox;

import io.stoker.agent.container.Container.Mount;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Folders of the node that a job names, where jobs run as another user: a name must give no right
/// that this user does not have.
public record ChosenFolders(JobUser user, Enclosure enclosure) {
    /// Longer than a start's deadline, which names the step too.
    private static final long PATIENCE_SECONDS = 40;

    private static final int FORMAT_BITS = 0170000;
    private static final int LINK = 0120000;
    private static final int STICKY = 01000;
    private static final int OTHERS_OR_GROUP_WRITE = 0022;

    /// {@return a job's own place for checkpoints, made by its user}
    public Path make(Path checkpoints) throws IOException, Program.NotRunnable {
        if (!succeeds("mkdir -p -- \"$1\" && test -w \"$1\"", checkpoints)) {
            throw refused("checkpoint.path", "make and write to", checkpoints);
        }
        return checkpoints;
    }

    /// {@return what to mount so that a container finds this path}
    ///
    /// Root mounts it a moment later, when another job may have put a link into the way. So it is
    /// the longest beginning of the path that no job can replace; the worker goes the rest itself.
    ///
    /// @param real a path without links
    Mount mount(Path real, boolean writable) throws IOException, Program.NotRunnable {
        Path firm = Path.of("/");
        for (Path name : real) {
            Path folder = firm;
            if (!user.files()
                    .access(() -> stays(Entry.at(folder.resolve(name)), Entry.at(folder)))) {
                break;
            }
            firm = firm.resolve(name);
        }
        if (firm.getNameCount() == 0
                || firm.startsWith("/proc")
                || !succeeds("test -e \"$1\"", firm)) {
            throw refused("image", "take into a container", real);
        }
        return new Mount(firm, firm, writable);
    }

    boolean cannotBeReplaced(Path path) throws IOException, Program.NotRunnable {
        try {
            return hasNoLinks(path) && mount(path, false).source().equals(path);
        } catch (FileSystemException moved) {
            return false;
        }
    }

    boolean hasNoLinks(Path path) throws IOException {
        try {
            return user.files().access(path::toRealPath).equals(path);
        } catch (FileSystemException moved) {
            return false;
        }
    }

    private record Entry(int uid, int mode) {
        static Entry at(Path path) throws IOException {
            Map<String, Object> both =
                    Files.readAttributes(path, "unix:uid,mode", LinkOption.NOFOLLOW_LINKS);
            return new Entry(
                    (int) Objects.requireNonNull(both.get("uid")),
                    (int) Objects.requireNonNull(both.get("mode")));
        }
    }

    private boolean stays(Entry entry, Entry folder) {
        boolean guarded =
                (folder.mode() & OTHERS_OR_GROUP_WRITE) == 0
                        || ((folder.mode() & STICKY) != 0 && !runsJobs(entry.uid()));
        return guarded && !runsJobs(folder.uid()) && (entry.mode() & FORMAT_BITS) != LINK;
    }

    private boolean runsJobs(int uid) {
        return user.personal() ? uid != 0 : uid == user.uid();
    }

    private Program.NotRunnable refused(String field, String deed, Path path) {
        return new Program.NotRunnable(
                126,
                "%s: expected a folder that user '%s' may %s, found '%s'; allow it on this node, or name another"
                        .formatted(field, user.name(), deed, path));
    }

    private boolean succeeds(String text, Path path) throws IOException {
        return succeeds(enclosure, Optional.of(user), text, path);
    }

    /// In a process, because a file server may hang.
    static boolean succeeds(Enclosure enclosure, Optional<JobUser> user, String text, Path path)
            throws IOException {
        String[] argv = {"/bin/sh", "-c", text, "stoker-folder", path.toString()};
        Process shell =
                enclosure.start(
                        user.map(one -> one.account().command(argv))
                                .orElseGet(() -> new ProcessBuilder(argv))
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
        try {
            if (!shell.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(
                        "%s did not answer within %d s".formatted(path, PATIENCE_SECONDS));
            }
            return shell.exitValue() == 0;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is being stopped", closing);
        } finally {
            shell.destroyForcibly();
        }
    }
}
