package io.stoker.agent.sandbox;

import io.stoker.agent.account.Account;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.AccessList;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.access.UserId;
import io.stoker.model.edge.ProcessTimeout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The user that a worker runs as, where it is another than the agent's own.
///
/// @param personal whether it is the submitter's account, whose files other jobs must not read
/// @param allotted whether it has a [UserId] and no account
public record JobUser(Account account, boolean personal, boolean allotted) {
    public static final Duration CHOWN_TIMEOUT = Duration.ofMinutes(10);

    private static final int MAX_NEW_FILES = 16;

    public String name() {
        return account.name();
    }

    public int uid() {
        return account.uid();
    }

    public int gid() {
        return account.gid();
    }

    JobUser withGroups(List<Integer> more) {
        List<Integer> all =
                Stream.concat(account.groups().stream(), more.stream()).distinct().toList();
        return new JobUser(
                new Account(name(), uid(), gid(), account.home(), all, account.limits()),
                personal,
                allotted);
    }

    public UserFiles files() {
        return new UserFiles(Optional.of(account));
    }

    /// {@return a user's access to files; the agent's own without one}
    public static UserFiles filesOf(Optional<JobUser> user) {
        return new UserFiles(user.map(JobUser::account));
    }

    /// {@return words in front of a program that make it run as this user}
    List<String> become() {
        return account.become();
    }

    /// Gives a worker what it must write to. The rest of its folder stays the agent's, which trusts
    /// what it finds there.
    ///
    /// @param others folders of its job that this node keeps
    public void take(WorkerDirectory directory, List<Path> others) throws IOException {
        for (Path above = directory.path().getParent(); above != null; above = above.getParent()) {
            if (!Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE)
                    && (int) Files.getAttribute(above, "unix:uid") != uid()) {
                throw new IOException(
                        "jobUser: '%s' may not enter %s; allow it (chmod o+x), or give the agent another dataDir"
                                .formatted(name(), above));
            }
        }
        admit(directory.path());
        // The copy into the job's output file reads it.
        own(
                Files.write(
                        directory.log(),
                        new byte[0],
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND));
        List<Path> all = new ArrayList<>(directory.openToWorker());
        for (Path folder : others) {
            if (personal) {
                Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
            }
            inherit(folder);
            // Into a folder that is the user's already, the user may have moved files of root's.
            if ((int) Files.getAttribute(folder, "unix:uid") != uid()) {
                all.add(folder);
            }
        }
        give(all);
    }

    /// Gives this user a folder of one of her jobs that ran under an earlier `jobUser`: as root, or
    /// as an account that all users shared before they were allotted ids.
    public void inherit(Path folder) throws IOException {
        int owner = (int) Files.getAttribute(folder, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        if (personal
                && owner != uid()
                && (owner == 0 || allotted && !UserId.inRange(owner))
                && !giveNew(folder)) {
            giveTrees(List.of(folder), owner);
        }
    }

    /// The same for what an ended worker of such a job wrote into its own directory.
    public void inherit(WorkerDirectory directory) throws IOException {
        if (personal && Files.isDirectory(directory.work())) {
            inherit(directory.work());
            admit(directory.path());
        }
    }

    /// Gives this user one file or empty folder, which lies in a folder of the agent's.
    public void own(Path path) throws IOException {
        if (personal) {
            Files.setPosixFilePermissions(
                    path,
                    PosixFilePermissions.fromString(
                            Files.isExecutable(path) ? "rwx------" : "rw-------"));
        }
        Files.setAttribute(path, "unix:gid", gid());
        Files.setAttribute(path, "unix:uid", uid());
    }

    /// The folder stays the agent's, so an access control list names who may enter. Without such
    /// lists, the account's group does, unless others are likely to be in it.
    private void admit(Path folder) throws IOException {
        if (!personal) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        } else if (!AccessList.admitOnly(folder, uid())) {
            Files.setAttribute(folder, "unix:gid", gid());
            if (!allotted
                    && !Files.readAttributes(folder, PosixFileAttributes.class)
                            .group()
                            .getName()
                            .equals(name())) {
                throw new IOException(
                        "jobUser: %s has no POSIX ACLs and '%s' has no private group, so others could read the job's files; give the agent another dataDir"
                                .formatted(folder, name()));
            }
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x---"));
        }
    }

    private void give(List<Path> all) throws IOException {
        List<Path> trees = new ArrayList<>();
        for (Path one : all) {
            if (!giveNew(one)) {
                trees.add(one);
            }
        }
        if (!trees.isEmpty()) {
            giveTrees(trees, 0);
        }
    }

    /// Gives a file, or a folder of plain files that only root can change, without a program.
    private boolean giveNew(Path path) throws IOException {
        List<Path> entries = new ArrayList<>();
        if (isOnlyRoots(path, "isDirectory")) {
            try (Stream<Path> inside = Files.list(path)) {
                inside.limit(MAX_NEW_FILES + 1).forEach(entries::add);
            }
        } else if (!isOnlyRoots(path, "isRegularFile")) {
            return (int) Files.getAttribute(path, "unix:uid") == uid() && Files.isRegularFile(path);
        }
        for (Path entry : entries) {
            if (entries.size() > MAX_NEW_FILES || !isOnlyRoots(entry, "isRegularFile")) {
                return false;
            }
        }
        entries.add(path);
        for (Path entry : entries) {
            Files.setAttribute(entry, "unix:gid", gid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(entry, "unix:uid", uid(), LinkOption.NOFOLLOW_LINKS);
        }
        return true;
    }

    private static boolean isOnlyRoots(Path path, String kind) throws IOException {
        Map<String, Object> found =
                Files.readAttributes(path, "unix:uid,mode," + kind, LinkOption.NOFOLLOW_LINKS);
        return Boolean.TRUE.equals(found.get(kind))
                && Objects.equals(found.get("uid"), 0)
                && found.get("mode") instanceof Integer mode
                && (mode & 0022) == 0;
    }

    /// Another worker of the job may start meanwhile and replace a folder by a link; `chown`
    /// follows none.
    private void giveTrees(List<Path> all, int owner) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of("chown", "-R", "-h", "--from=" + owner, uid() + ":" + gid(), "--"));
        all.forEach(one -> command.add(one.toString()));
        ProcessBuilder chown =
                new ProcessBuilder(command)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            ProcessTimeout.start(chown, CHOWN_TIMEOUT).waitFor();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        for (Path one : all) {
            if ((int) Files.getAttribute(one, "unix:uid") != uid()) {
                throw new IOException(
                        "jobUser: expected %s to be '%s's or the agent's; give it to '%s' (chown -R)"
                                .formatted(one, name(), name()));
            }
        }
    }

    /// Changes the variables that name the user, unless its job has some of its own.
    public void name(
            SortedMap<String, String> variables, SortedMap<String, String> asked, Path work) {
        if (personal && !asked.containsKey("SHELL")) {
            variables.remove("SHELL");
        }
        put("USER", name(), variables, asked);
        put("LOGNAME", name(), variables, asked);
        put(
                "HOME",
                (files().test(account.home(), Files::isDirectory) ? account.home() : work)
                        .toString(),
                variables,
                asked);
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
