package io.stoker.dist.verb.admin;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.access.AuditList;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.model.text.Plural;
import io.stoker.server.audit.AuditFiles;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `stoker audit`: who did what, and whether the log of it is whole.
public final class AuditVerb {

    private AuditVerb() {}

    public static Verb verb() {
        return Verb.group(
                "audit",
                Verb.Group.CLUSTER,
                "Show and verify the audit log of changes and denied requests.",
                List.of("stoker audit show", "stoker audit verify"),
                AuditVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(showVerb(), verifyVerb());
    }

    private static Verb showVerb() {
        return Verb.of(
                "show",
                "Show the newest entries of a controller's audit log.",
                List.of("stoker audit show", "stoker audit show --limit 1000 -o json"),
                spec -> {
                    Options.text(spec, "N", "Maximum entries, 1 to 10000. Default 100.", "--limit");
                    Options.outputAndServer(spec);
                },
                AuditVerb::show);
    }

    private static int show(Arguments arguments, Session session) {
        long limit = arguments.whole("--limit", 1, 10_000).orElse(100L);
        listing()
                .print(
                        session,
                        Listing.format(arguments),
                        Servers.client(arguments, session).audit(Query.NONE.with("limit", limit)));
        return ExitCode.OK;
    }

    private static Verb verifyVerb() {
        return Verb.of(
                "verify",
                "Check that no line of the audit log was changed, removed or moved.",
                List.of("stoker audit verify", "stoker audit verify /var/lib/stoker"),
                spec -> {
                    Options.words(
                            spec,
                            "[DIR]",
                            "The controller's data directory. Default the dataDir setting.");
                    Options.output(spec);
                },
                AuditVerb::verify);
    }

    /// `stoker audit verify`: reads the files themselves, so that no server has to be believed.
    private static int verify(Arguments arguments, Session session) throws IOException {
        Path data =
                arguments.positionals().isEmpty()
                        ? SettingsLoader.loadForClient(arguments, session).dataDirectory()
                        : session.path(arguments.only("directory"));
        Path folder = data.resolve("audit");
        if (!Files.isDirectory(folder)) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND, "there is no audit log in " + folder.toAbsolutePath());
        }
        AuditFiles.Finding found = new AuditFiles(folder).verify();
        if (!found.damage().isEmpty()) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "%s%n  %s intact before it"
                            .formatted(found.damage(), Plural.of(found.lines(), "line")));
        }
        Map<String, Json> intact = new LinkedHashMap<>();
        intact.put("lines", Json.of(found.lines()));
        intact.put("last", Json.of(found.last()));
        Listing.report(
                arguments,
                session,
                new Json.Obj(intact),
                "%s, intact; the last is %s"
                        .formatted(Plural.of(found.lines(), "line"), found.last()));
        return ExitCode.OK;
    }

    private static Listing<AuditList.Entry> listing() {
        return new Listing<>(
                "entry",
                AuditList.Entry::number,
                List.of(
                        left("TIME", AuditList.Entry::at),
                        left("WHO", AuditList.Entry::who),
                        left("WHAT", AuditList.Entry::what),
                        right("OUTCOME", AuditList.Entry::outcome),
                        left("MADE", AuditList.Entry::made),
                        left("TOKEN", AuditList.Entry::token).onlyWide(),
                        right("NUMBER", AuditList.Entry::number).onlyWide()));
    }
}
