package io.stoker.dist.verb.simulate;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.simulator.edge.page.TracePage;
import io.stoker.simulator.edge.trace.RequestTrace;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFormat;
import io.stoker.simulator.edge.trace.TraceRead;
import io.stoker.simulator.profile.TraceProfile;
import io.stoker.simulator.workload.PlainRow;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker trace inspect`: what recorded jobs are like.
final class TraceInspect extends NamedVerb {

    TraceInspect() {
        super(
                "inspect",
                Group.WHAT_IF,
                "Sum up a trace: sizes, run times, rates, offered load, users, rows that cannot be used.",
                List.of(
                        "stoker trace inspect slurm.txt",
                        "stoker trace inspect itp-cluster02 --html trace.html",
                        "stoker trace inspect jobs.csv.gz -o json"));
    }

    @Override
    public void declare(CommandSpec spec) {
        TraceArgument.declare(spec);
        Options.text(spec, "FILE", "Write a page with charts there, too.", "--html");
        Options.output(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        TraceArgument trace = TraceArgument.of(arguments, session);
        Optional<Path> html = arguments.text("--html").map(session::path);
        if (trace.source().format().ofRequests()) {
            RequestTrace requests = requests(trace);
            if (trace.source().format() == TraceFormat.RATES) {
                RequestTrace.rateRows(trace.source().file())
                        .notes()
                        .forEach(note -> session.say("note: " + note));
            }
            List<String> facts = TraceText.facts(requests);
            print(
                    arguments,
                    session,
                    () -> TraceJson.of(requests),
                    () -> TraceText.print(trace.name(), requests, session));
            page(html, session, () -> TracePage.html(trace.name(), facts, requests));
            return ExitCode.OK;
        }
        TraceRead<PlainRow> read = trace.outline();
        read.notes().forEach(note -> session.say("note: " + note));
        TraceProfile profile = TraceProfile.of(read.rows(), read.originAt());
        String format = trace.source().format().word();
        print(
                arguments,
                session,
                () -> TraceJson.of(format, profile, read.broken()),
                () -> new TraceText(session).print(trace.name(), format, profile, read.broken()));
        page(
                html,
                session,
                () ->
                        TracePage.html(
                                trace.name(),
                                List.of(format, TraceText.dates(profile)),
                                read.rows(),
                                profile,
                                read.broken()));
        return ExitCode.OK;
    }

    private static RequestTrace requests(TraceArgument trace) {
        try {
            return RequestTrace.read(trace.source());
        } catch (TraceException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    private static void print(
            Arguments arguments, Session session, Supplier<Json> json, Runnable text) {
        Listing.printDocument(session, Listing.format(arguments), json.get(), text);
    }

    private static void page(Optional<Path> file, Session session, Supplier<String> page)
            throws IOException {
        if (file.isPresent()) {
            Files.writeString(file.get(), page.get());
            session.say("wrote " + file.get());
        }
    }
}
