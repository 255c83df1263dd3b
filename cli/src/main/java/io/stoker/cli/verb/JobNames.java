package io.stoker.cli.verb;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.ArrayRules;
import io.stoker.model.ReplicaTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the jobs that a word stands for: an id, a name, or tasks such as `12_[6-7]`.
public record JobNames(StokerClient client, Session session) {

    public static final String HELP = "A job's id, or a name for your newest job of that name";
    public static final String UNIQUE_HELP =
            "Ids, tasks such as 12_[6-7], or names that only one of your jobs has";

    public static final String RUN_HELP = "; or a workflow's run, such as w12.";

    /// The server's match ignores letter case, so its first result may be another name.
    private static final int MAX_CANDIDATES = 100;

    private static final int MAX_NAMED = 10;
    private static final Pattern TASKS = Pattern.compile("(\\d{1,18})_\\[(.*)]");

    /// Which job a name means when several have it.
    public enum Match {
        /// For verbs that only read.
        NEWEST,
        /// The only unfinished one. Without any it is the newest, whose state explains a refusal.
        UNFINISHED,
        /// None: for verbs that also change ended jobs.
        ONLY
    }

    /// {@return the id of one job}
    public String one(String word, Match match) {
        return find(word, match).orElseThrow(() -> unknown(word));
    }

    /// {@return the same; empty for a name that none of the caller's jobs has} An id wins over a
    /// name.
    public Optional<String> find(String word, Match match) {
        String name = word.replaceFirst("^job/", "");
        if (isRange(name)) {
            List<String> tasks = tasks(name);
            if (tasks.size() > 1) {
                throw CliFailure.usage(
                        "expected one job, found the tasks %s; name one, such as %s"
                                .formatted(name, tasks.getFirst()));
            }
            return Optional.of(tasks.getFirst());
        }
        return name.matches("|\\d+(_\\d+)?") ? Optional.of(name) : named(name, match);
    }

    /// {@return the id of the workflow's run that a word stands for} A job's name wins, unless the
    /// word begins with `workflow/`.
    public Optional<String> run(String word) {
        String name = word.replaceFirst("^workflow/", "");
        boolean forced = !name.equals(word);
        if (!forced && (isRange(word) || word.matches("|job/.*|\\d+(_\\d+)?|\\.+"))) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(
                            client.workflows().find(name, session.user()).value().metadata().id())
                    .filter(_ -> forced || named(name, Match.NEWEST).isEmpty());
        } catch (ClientException failure) {
            if (!forced && isUnknown(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private static boolean isUnknown(ClientException failure) {
        return failure.kind() == ClientException.Kind.NOT_FOUND
                || failure.kind() == ClientException.Kind.INVALID;
    }

    /// {@return the ids of all jobs that the word stands for}
    public List<String> all(String word, Match match) {
        return isRange(word) ? tasks(word) : List.of(one(word, match));
    }

    /// Runs an action for each job of the words, and goes on after one that fails.
    ///
    /// @param prepare makes the action from all ids. It gets an id, and whether that is part of a
    ///   range
    /// @return the exit code of the last failure; 0 without one
    public int together(
            List<String> words,
            Match match,
            Function<List<String>, BiConsumer<String, Boolean>> prepare) {
        record Found(List<String> ids, int exitCode) {}
        List<Found> found = new ArrayList<>();
        for (String word : words) {
            List<String> ids = new ArrayList<>();
            found.add(
                    new Found(
                            ids,
                            EachName.run(
                                    "job",
                                    List.of(word),
                                    session,
                                    _ -> ids.addAll(all(word, match)))));
        }
        BiConsumer<String, Boolean> action =
                prepare.apply(found.stream().flatMap(one -> one.ids().stream()).toList());
        int exitCode = ExitCode.OK;
        for (Found one : found) {
            int done =
                    EachName.run(
                            "job",
                            one.ids(),
                            session,
                            id -> action.accept(id, one.ids().size() > 1));
            int last = done != ExitCode.OK ? done : one.exitCode();
            exitCode = last != ExitCode.OK ? last : exitCode;
        }
        return exitCode;
    }

    public static boolean isRange(String word) {
        return TASKS.matcher(word).matches();
    }

    /// All of an array's indices, as `stoker jobs` prints them, stand for the array itself.
    private List<String> tasks(String word) {
        String id = word.substring(0, word.indexOf('_'));
        ArrayRules wanted = indices(word.substring(id.length() + 2, word.length() - 1));
        String text = client.jobs().get(id).value().spec().array();
        if (text == null) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND, "job %s is no array; found %s".formatted(id, word));
        }
        ArrayRules array = indices(text);
        int missing = wanted.firstNotIn(array);
        if (missing >= 0) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "array %s has the indices %s, found %d".formatted(id, text, missing));
        }
        return wanted.count() == array.count()
                ? List.of(id)
                : IntStream.range(0, wanted.count())
                        .mapToObj(place -> id + "_" + wanted.indexAt(place))
                        .toList();
    }

    private static ArrayRules indices(String text) {
        try {
            return ArrayRules.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw CliFailure.usage(String.valueOf(malformed.getMessage()));
        }
    }

    private Optional<String> named(String name, Match match) {
        Query own = Query.NONE.with("user", caller()).with("withoutTasks", "true");
        List<Job> candidates = List.of();
        if (match == Match.UNFINISHED) {
            candidates = list(own.with("state", "PENDING,SCHEDULED,RUNNING"), name);
        }
        if (candidates.isEmpty()) {
            candidates =
                    list(own, name).stream()
                            .limit(match == Match.ONLY ? MAX_CANDIDATES : 1)
                            .toList();
        }
        if (candidates.size() > 1) {
            throw CliFailure.usage(
                    "several of your jobs are named %s: %s%s; name one by its id"
                            .formatted(
                                    name,
                                    candidates.stream()
                                            .limit(MAX_NAMED)
                                            .map(job ->
                                                    job.metadata().id()
                                                            + " ("
                                                            + job.status().state()
                                                            + ")")
                                            .collect(Collectors.joining(", ")),
                                    candidates.size() > MAX_NAMED ? " and more" : ""));
        }
        return candidates.stream().map(job -> Long.toString(job.metadata().id())).findFirst();
    }

    private List<Job> list(Query filters, String name) {
        // A selector cannot quote its own punctuation.
        Query named =
                name.matches("[^,!=]+")
                        ? filters.with("fieldSelector", "metadata.name=" + name)
                        : filters.with("q", name);
        return client.jobs().list(named, MAX_CANDIDATES).values().stream()
                .filter(job -> job.metadata().name().equals(name))
                .filter(job -> !name.equals(job.metadata().labels().get(ReplicaTemplate.SERVICE)))
                .toList();
    }

    private static CliFailure unknown(String word) {
        return new CliFailure(
                ExitCode.NOT_FOUND,
                "you have no job named %s; `stoker jobs --all` lists the jobs".formatted(word));
    }

    private String caller() {
        String user = Cells.text(client.identity().value().user());
        return user.isEmpty() ? session.user() : user;
    }

    /// {@return the user that `--mine` or `--user` names, if any} `me` is the caller, unless a user
    /// of that name has jobs.
    public @Nullable String user(Arguments arguments) {
        String named = arguments.textOrNull("--user");
        if (arguments.has("--mine") && named != null) {
            throw CliFailure.usage("expected --mine or --user, found both; leave one out");
        }
        boolean own =
                arguments.has("--mine")
                        || "me".equals(named)
                                && client.jobs()
                                        .list(Query.NONE.with("user", named), 1)
                                        .values()
                                        .isEmpty();
        return own ? caller() : named;
    }

    /// {@return the id of the job that `--job` names, if it is given}
    public @Nullable String option(Arguments arguments) {
        return arguments.text("--job").map(word -> one(word, Match.NEWEST)).orElse(null);
    }

    /// {@return whether the server knows the name that `read` asks for}
    public static boolean exists(Runnable read) {
        try {
            read.run();
            return true;
        } catch (ClientException failure) {
            if (isUnknown(failure)) {
                return false;
            }
            throw failure;
        }
    }
}
