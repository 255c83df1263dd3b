package io.stoker.dist.verb.admin;

import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Columns;
import io.stoker.cli.verb.Servers;
import io.stoker.server.access.AuditFiles;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker audit`: who did what, and whether the log of it is whole.
public final class AuditVerb implements Verb {
    @Override
    public String name() {
        return "audit";
    }

    @Override
    public String summary() {
        return "Show who changed what or was refused, and check that the log of it is whole.";
    }

    @Override
    public List<String> examples() {
        return List.of("stoker audit show", "stoker audit verify");
    }

    @Override
    public Group group() {
        return Group.CLUSTER;
    }

    @Override
    public void declare(CommandSpec spec) {
        // its words are verbs of their own
    }

    @Override
    public int run(Arguments arguments, Session session) {
        return ExitCode.USAGE;
    }

    @Override
    public List<Verb> verbs() {
        return List.of(new Show(), new Verify());
    }

    /// `stoker audit show`.
    private static final class Show implements Verb {
        @Override
        public String name() {
            return "show";
        }

        @Override
        public String summary() {
            return "Show the newest entries of a controller's audit log.";
        }

        @Override
        public List<String> examples() {
            return List.of("stoker audit show", "stoker audit show --limit 1000 -o json");
        }

        @Override
        public Group group() {
            return Group.CLUSTER;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.text(spec, "N", "Most entries, 1 to 10000. Default 100.", "--limit");
            Options.output(spec);
            Options.server(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) {
            long limit = arguments.whole("--limit", 1, 10_000).orElse(100L);
            Json list = Servers.client(arguments, session).get("/api/v1/audit?limit=" + limit);
            new Columns(session)
                    .audit()
                    .print(session, Listing.format(arguments), list, list.at("items").items());
            return ExitCode.OK;
        }
    }

    /// `stoker audit verify`: reads the files themselves, so that no server has to be believed.
    private static final class Verify implements Verb {
        @Override
        public String name() {
            return "verify";
        }

        @Override
        public String summary() {
            return "Look whether a line of the audit log was changed, removed or moved.";
        }

        @Override
        public List<String> examples() {
            return List.of("stoker audit verify", "stoker audit verify /var/lib/stoker");
        }

        @Override
        public Group group() {
            return Group.CLUSTER;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.words(spec, "[DIR]", "The controller's data directory. Default the usual one.");
        }

        @Override
        public int run(Arguments arguments, Session session) throws IOException {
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
                        "%s%n  %d lines before it are whole"
                                .formatted(found.damage(), found.lines()));
            }
            session.out().printf("%d lines, whole; the last is %s%n", found.lines(), found.last());
            return ExitCode.OK;
        }
    }
}
