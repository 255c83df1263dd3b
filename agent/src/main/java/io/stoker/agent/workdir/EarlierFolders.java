package io.stoker.agent.workdir;

import io.stoker.agent.account.Account;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Closes the folders of jobs that ran while all users shared an account, before jobs of separate
/// accounts can read them.
public final class EarlierFolders {

    private EarlierFolders() {}

    public static void close(Directories directories) throws IOException {
        for (Path path : entries(directories.workers())) {
            if (isOpen(path)) {
                close(new WorkerDirectory(path));
            }
        }
        for (Path path : entries(directories.checkpoints())) {
            closeJobFolder(path);
        }
        // In a shared `nodeOutputs`, the folder that the operator named decides who can read.
        if (directories.outputs().startsWith(directories.workers().resolveSibling(""))) {
            for (Path path : entries(directories.outputs())) {
                // These are the agent's, and jobs pass through them to folders that are closed.
                if (!String.valueOf(path.getFileName()).matches(".*\\.(meta|copies|views)")) {
                    closeJobFolder(path);
                }
            }
        }
    }

    /// The shared account keeps its way in, through its group.
    private static void close(WorkerDirectory directory) throws IOException {
        Optional<Account> account = directory.files().account();
        if (account.isPresent()) {
            directory.account(directory.account().orElse(account.get()));
            Files.setAttribute(directory.path(), "unix:gid", account.get().gid());
        }
        Files.setPosixFilePermissions(
                directory.path(),
                PosixFilePermissions.fromString(account.isPresent() ? "rwx--x---" : "rwx------"));
    }

    /// The folder of an array stays the agent's and open, and has those of its tasks.
    private static void closeJobFolder(Path path) throws IOException {
        if (!isOpen(path)) {
            return;
        }
        List<Path> inside = entries(path);
        if ((int) Files.getAttribute(path, "unix:uid") == 0
                && inside.stream().allMatch(EarlierFolders::isTask)) {
            for (Path task : inside) {
                closeFolder(task);
            }
        } else {
            closeFolder(path);
        }
    }

    private static boolean isTask(Path path) {
        return String.valueOf(path.getFileName()).matches("\\d+")
                && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    private static void closeFolder(Path path) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    }

    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.toList();
        }
    }

    private static boolean isOpen(Path path) throws IOException {
        return Files.isDirectory(path)
                && Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_EXECUTE);
    }
}
