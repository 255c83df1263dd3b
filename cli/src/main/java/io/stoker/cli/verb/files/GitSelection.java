package io.stoker.cli.verb.files;

import io.stoker.model.files.JobFiles;
import io.stoker.protocol.files.ArchiveWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The files below a folder that Git does not ignore, without the credential files that it does not
/// track. Each repository in it has its own rules.
final class GitSelection implements ArchiveWriter.Filter {

    private static final int MAX_NAMED = 5;
    private static final int MAX_CREDENTIALS_NAMED = 20;

    private record Repository(String prefix, GitIgnore filter) {}

    private final Path root;
    private final Git git;

    /// The innermost first: the rules of a repository end where another begins.
    private final Deque<Repository> repositories = new ArrayDeque<>();

    private final List<String> firstIgnored = new ArrayList<>();
    private int ignored;
    private final CredentialFiles credentials;
    private final Set<String> leftOutCredentials = new LinkedHashSet<>();

    GitSelection(Path root, Git git) throws IOException {
        this.git = git;
        this.root = root;
        credentials = new CredentialFiles(root);
        repositories.push(new Repository("", new GitIgnore(root, git)));
    }

    @Override
    public boolean includes(String path, boolean folder) throws IOException {
        if (("/" + path).endsWith("/.git")) {
            return false;
        }
        while (!path.startsWith(repositories.element().prefix())) {
            repositories.pop();
        }
        Repository repository = repositories.element();
        String inRepository = path.substring(repository.prefix().length());
        if (!repository.filter().includes(inRepository, folder)) {
            if (ignored++ < MAX_NAMED) {
                firstIgnored.add(printable(path) + (folder ? "/" : ""));
            }
            return false;
        }
        if (path.indexOf('\uFFFD') >= 0
                && Files.notExists(root.resolve(path), LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(
                    "expected a name in UTF-8, found %s; rename or ignore it".formatted(path));
        }
        if (!folder && !repository.filter().isTracked(inRepository) && credentials.contains(path)) {
            leftOutCredentials.add(printable(path));
            return false;
        }
        if (folder && Files.exists(root.resolve(path).resolve(".git"))) {
            repositories.push(new Repository(path + "/", new GitIgnore(root.resolve(path), git)));
        }
        return true;
    }

    private static String printable(String path) {
        return path.replaceAll("\\p{Cntrl}", "?");
    }

    /// {@return a note for each reason why files were left out}
    List<String> leftOut() {
        List<String> notes = new ArrayList<>();
        if (ignored > 0) {
            notes.add("left out what Git ignores: " + listed(firstIgnored, ignored));
        }
        if (!leftOutCredentials.isEmpty()) {
            List<String> first = leftOutCredentials.stream().limit(MAX_CREDENTIALS_NAMED).toList();
            notes.add(
                    "left out credential files: %s. Use --env-file or --secret, or send one with a line such as !%s in the folder's .gitignore"
                            .formatted(listed(first, leftOutCredentials.size()), first.getFirst()));
        }
        return notes;
    }

    private static String listed(List<String> first, int count) {
        return String.join(", ", first)
                + (count > first.size() ? " and %d more".formatted(count - first.size()) : "");
    }

    /// {@return the variables that name a folder's commit; none unless that commit holds the
    /// folder}
    static Map<String, String> commitVariables(Path folder, Git git) {
        Map<String, String> variables = new TreeMap<>();
        git.run(folder, "rev-parse", "HEAD", "HEAD:./")
                .flatMap(ids -> ids.lines().findFirst())
                .ifPresent(commit -> {
                    boolean clean =
                            git.run(
                                            folder,
                                            "status",
                                            "--porcelain",
                                            "--untracked-files=normal",
                                            ".")
                                    .filter(String::isEmpty)
                                    .isPresent();
                    variables.put(JobFiles.GIT_COMMIT, commit);
                    variables.put(JobFiles.GIT_DIRTY, clean ? "0" : "1");
                });
        return variables;
    }
}
