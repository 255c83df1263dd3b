package io.stoker.cli.verb.files;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.result.ResultVersion;
import io.stoker.api.result.ResultVersions;
import io.stoker.api.result.SaveRequest;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Jobs;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.model.VersionName;
import io.stoker.model.text.Plural;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/// `stoker result`: results that have a name, versions and copies of their own.
public final class ResultVerb {
    private static final String ONE = "[USER/]NAME[:VERSION]";
    private static final long POLL_MILLIS = 200;

    private ResultVerb() {}

    public static Verb verb() {
        return Verb.group(
                "result",
                Verb.Group.JOBS,
                "Name, list, share and delete results, such as models.",
                List.of("stoker result save 12 model", "stoker results", "stoker result model"),
                ResultVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                Verb.of(
                        "save",
                        "Make a job's result the next version of a name.",
                        List.of(
                                "stoker result save 12 model",
                                "stoker result save 12 model --checkpoint"),
                        spec -> {
                            Options.words(spec, "JOB NAME", "An ended job, and the name.");
                            Options.flag(
                                    spec,
                                    "Save its newest checkpoint; the job may be running.",
                                    "--checkpoint");
                            Options.outputAndServer(spec);
                        },
                        ResultVerb::save),
                Verb.of(
                        "list",
                        "List your results and those that are shared with you.",
                        List.of("stoker results"),
                        Options::outputAndServer,
                        ResultVerb::list),
                Verb.of(
                        "show",
                        "Show a result's versions, their copies, and what they were made from.",
                        List.of("stoker result model", "stoker result ada/model:2"),
                        spec -> {
                            Options.words(spec, ONE, "The result.");
                            Options.outputAndServer(spec);
                        },
                        ResultVerb::show),
                sharing(
                        "share",
                        "Let users, or the jobs and members of queues, read all versions.",
                        true),
                sharing("unshare", "End their access. Running workers keep their files.", false),
                Verb.of(
                        "delete",
                        "Delete a version, or a result with all its versions.",
                        List.of("stoker result delete model:1", "stoker result delete model"),
                        spec -> {
                            Options.words(spec, ONE + "...", "Results or versions.");
                            Options.outputAndServer(spec);
                        },
                        ResultVerb::delete));
    }

    private static Verb sharing(String word, String summary, boolean shares) {
        return Verb.of(
                word,
                summary,
                List.of("stoker result %s model --with bob,queue:nlp".formatted(word)),
                spec -> {
                    Options.words(spec, "NAME", "Your result.");
                    Options.texts(spec, "USER,queue:QUEUE", "Users and queues.", "--with");
                    Options.outputAndServer(spec);
                },
                (arguments, session) -> share(arguments, session, shares));
    }

    static VersionName parse(String text) {
        try {
            return VersionName.parse(text);
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    static Query query(VersionName name, Session session) {
        return Query.NONE
                .with("user", session.user())
                .with("owner", name.owner().isEmpty() ? null : name.owner())
                .with("version", name.number() == 0 ? null : Integer.toString(name.number()));
    }

    /// {@return the result, once the version's first copy is made or has met a problem}
    static Reply<ResultVersions> awaitSaved(
            Jobs.Results results, VersionName name, Session session) {
        while (true) {
            Reply<ResultVersions> reply = results.get(name.name(), query(name, session));
            ResultVersion newest = reply.value().versions().getFirst();
            if (!newest.state().equals("saving") || newest.problem() != null) {
                return reply;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            if (Thread.currentThread().isInterrupted()) {
                return reply;
            }
        }
    }

    private static int save(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2 || !parse(words.getLast()).name().equals(words.getLast())) {
            throw CliFailure.usage(
                    "expected a job and a name without user or version, such as `stoker result save 12 model`, found '%s'"
                            .formatted(String.join(" ", words)));
        }
        StokerClient client = Servers.client(arguments, session);
        String job = new JobNames(client, session).one(words.getFirst(), JobNames.Match.NEWEST);
        ResultVersions begun =
                client.results()
                        .save(words.getLast(), new SaveRequest(job, arguments.has("--checkpoint")))
                        .value();
        var name =
                new VersionName(begun.owner(), begun.name(), begun.versions().getFirst().version());
        Reply<ResultVersions> reply = awaitSaved(client.results(), name, session);
        ResultVersion saved = reply.value().versions().getFirst();
        if (!saved.state().equals("ready")) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    (saved.state().equals("saving")
                                    ? "%s is not saved yet: %s; the cluster keeps trying"
                                    : "%s cannot be saved: %s")
                            .formatted(name.text(), Cells.text(saved.problem())));
        }
        OutputFormat format = Listing.format(arguments);
        if (format == OutputFormat.TABLE) {
            session.out()
                    .printf(
                            "Saved %s (%s, %s).%n",
                            name.text(),
                            Plural.of(saved.files(), "file"),
                            CpVerb.size(saved.bytes()));
        } else {
            results().print(session, format, reply);
        }
        return ExitCode.OK;
    }

    private static Listing<ResultVersions> results() {
        Function<ResultVersions, ResultVersion> newest = one -> one.versions().getFirst();
        return new Listing<>(
                "result",
                one -> one.owner() + "/" + one.name(),
                List.of(
                        left("NAME", ResultVersions::name),
                        left("OWNER", ResultVersions::owner),
                        right("VERSION", one -> newest.apply(one).version()),
                        left("STATE", one -> newest.apply(one).state()),
                        right("SIZE", one -> CpVerb.size(newest.apply(one).bytes())),
                        left("SAVED", one -> Cells.time(newest.apply(one).savedAt())),
                        left(
                                "SHARED",
                                one ->
                                        one.sharedWith().isEmpty()
                                                ? null
                                                : String.join(",", one.sharedWith()))));
    }

    private static int list(Arguments arguments, Session session) {
        results()
                .print(
                        session,
                        Listing.format(arguments),
                        Servers.client(arguments, session).results().list());
        return ExitCode.OK;
    }

    private static int show(Arguments arguments, Session session) {
        VersionName name = parse(arguments.only("result"));
        Reply<ResultVersions> reply =
                Servers.client(arguments, session).results().get(name.name(), query(name, session));
        ResultVersions result = reply.value();
        OutputFormat format = Listing.format(arguments);
        if (format == OutputFormat.TABLE) {
            session.out().printf("%s/%s, %s%n", result.owner(), result.name(), audience(result));
        }
        new Listing<ResultVersion>(
                        "version",
                        one -> new VersionName(result.owner(), result.name(), one.version()).text(),
                        List.of(
                                right("VERSION", ResultVersion::version),
                                left("STATE", ResultVersion::state),
                                right("FILES", ResultVersion::files),
                                right("SIZE", one -> CpVerb.size(one.bytes())),
                                left("SAVED", one -> Cells.time(one.savedAt())),
                                left(
                                        "COPIES",
                                        one ->
                                                one.copies().isEmpty()
                                                        ? null
                                                        : String.join(",", one.copies())),
                                left("FROM", ResultVerb::provenance)))
                .print(session, format, reply.json(), result.versions());
        session.out().flush();
        result.versions().stream()
                .filter(one -> one.problem() != null)
                .forEach(one ->
                        session.say("version %d: %s".formatted(one.version(), one.problem())));
        return ExitCode.OK;
    }

    private static String provenance(ResultVersion version) {
        var text =
                new StringJoiner(", ")
                        .add("job %d (%s)".formatted(version.job(), version.jobName()));
        if (version.checkpoint()) {
            text.add(
                    version.step() == null ? "checkpoint" : "checkpoint of step " + version.step());
        }
        if (version.commit() != null) {
            text.add(
                    "commit %.12s%s"
                            .formatted(version.commit(), version.dirty() ? " with changes" : ""));
        } else if (version.upload() != null) {
            text.add("upload %.19s".formatted(version.upload()));
        }
        version.namedInputs().forEach(input -> text.add("read " + input));
        version.inputs().stream().limit(5).forEach(input -> text.add("read job " + input));
        return text.toString();
    }

    private static String audience(ResultVersions result) {
        return result.sharedWith().isEmpty()
                ? "private"
                : "shared with " + String.join(", ", result.sharedWith());
    }

    private static int share(Arguments arguments, Session session, boolean shares) {
        VersionName name = parse(arguments.only("result"));
        List<String> with =
                arguments.texts("--with").stream()
                        .flatMap(one -> Stream.of(one.split(",", -1)))
                        .toList();
        if (with.isEmpty() || name.number() != 0) {
            throw CliFailure.usage(
                    "expected a name without a version, and --with, such as `model --with bob,queue:nlp`");
        }
        Reply<ResultVersions> reply =
                Servers.client(arguments, session)
                        .results()
                        .share(name.name(), query(name, session), with, shares);
        ResultVersions result = reply.value();
        Listing.report(
                arguments,
                session,
                reply.json(),
                "%s/%s is %s.".formatted(result.owner(), result.name(), audience(result)));
        return ExitCode.OK;
    }

    private static int delete(Arguments arguments, Session session) {
        List<String> names =
                arguments.names(
                        "result", "expected a result or a version; `stoker results` lists them");
        names.forEach(ResultVerb::parse);
        Jobs.Results results = Servers.client(arguments, session).results();
        return EachName.run(
                "result",
                names,
                session,
                text -> {
                    VersionName name = parse(text);
                    results.delete(name.name(), query(name, session));
                    Listing.report(
                            arguments,
                            session,
                            Listing.done("delete", "result/" + text),
                            "Deleted %s.".formatted(text));
                });
    }
}
