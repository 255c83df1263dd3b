package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.node.Fault;
import io.stoker.api.node.FaultInjection;
import io.stoker.api.node.NewFault;
import io.stoker.api.table.CellText;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.Spans;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.spec.document.Suggestions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// `stoker fault`: break simulated nodes on purpose, and see what is broken.
public final class FaultVerb {
    private static final List<String> KINDS =
            List.of("NODE_DOWN", "NODE_SILENT", "GPU_ERROR", "GPU_SLOW", "NETWORK");

    private FaultVerb() {}

    public static Verb verb() {
        return Verb.group(
                "fault",
                Verb.Group.NODES,
                "List and delete faults, or inject them into simulated nodes.",
                List.of(
                        "stoker fault inject node:sim-3 --for 30s",
                        "stoker fault inject gpu:sim-3/2 --class xid79",
                        "stoker fault list --open",
                        "stoker fault delete 7"),
                FaultVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                injectVerb(),
                new ListVerb<>(
                        "list",
                        "List faults, newest first.",
                        List.of("stoker fault list", "stoker fault list --open"),
                        (client, filters, max) -> client.faults().list(filters, max),
                        _ -> listing(),
                        ListVerb.Filter.OPEN,
                        ListVerb.Filter.NAMES),
                clearVerb());
    }

    private static Verb injectVerb() {
        return Verb.of(
                "inject",
                "Break a simulated node or one of its GPUs.",
                List.of(
                        "stoker fault inject node:sim-3 --for 30s",
                        "stoker fault inject gpu:sim-3/2 --class xid79 --for 5m",
                        "stoker fault inject node:sim-3 --class NODE_SILENT"),
                spec -> {
                    Options.words(spec, "TARGET", "node:NAME or gpu:NAME/INDEX.");
                    Options.text(
                            spec,
                            "CLASS",
                            "NODE_DOWN, NODE_SILENT, GPU_ERROR, GPU_SLOW, NETWORK, or xidN; default by target.",
                            "--class");
                    Options.text(
                            spec, "TIME", "Duration, such as 30s; random by default.", "--for");
                    Options.text(spec, "TEXT", "Message shown with the fault.", "--message");
                    Options.outputAndServer(spec);
                },
                FaultVerb::inject);
    }

    private static int inject(Arguments arguments, Session session) {
        NewFault fault = request(arguments);
        Reply<FaultInjection> reply = Servers.client(arguments, session).faults().inject(fault);
        FaultInjection made = reply.value();
        Listing.report(
                arguments,
                session,
                reply.json(),
                "fault %s injected into %s%s"
                        .formatted(
                                made.faultKind(),
                                made.node(),
                                made.gpu() == null ? "" : " GPU " + made.gpu()));
        return ExitCode.OK;
    }

    private static NewFault request(Arguments arguments) {
        String target = arguments.only("target, node:NAME or gpu:NAME/INDEX");
        boolean gpu = target.startsWith("gpu:");
        String place =
                gpu || target.startsWith("node:")
                        ? target.substring(target.indexOf(':') + 1)
                        : target;

        Optional<String> wanted = arguments.text("--class");
        boolean xid = wanted.isPresent() && wanted.get().toLowerCase(Locale.ROOT).startsWith("xid");
        String kind = xid ? "GPU_ERROR" : kind(wanted.orElse(gpu ? "GPU_ERROR" : "NODE_DOWN"));
        int slash = place.lastIndexOf('/');
        if (gpu && (slash < 0 || !place.substring(slash + 1).matches("\\d{1,2}"))) {
            throw CliFailure.usage("expected gpu:NAME/INDEX such as gpu:sim-3/2, found " + target);
        }
        return new NewFault(
                kind,
                gpu ? place.substring(0, slash) : place,
                gpu ? Integer.valueOf(place.substring(slash + 1)) : null,
                arguments.text("--for").map(FaultVerb::seconds).orElse(null),
                arguments
                        .text("--message")
                        .orElse(xid ? "Xid " + wanted.get().substring(3) : null));
    }

    private static String kind(String text) {
        String wanted = text.toUpperCase(Locale.ROOT).replace('-', '_');
        if (!KINDS.contains(wanted)) {
            throw CliFailure.usage(
                    "--class: expected %s or xidN, found %s%s"
                            .formatted(
                                    String.join(", ", KINDS), text, Suggestions.hint(text, KINDS)));
        }
        return wanted;
    }

    private static double seconds(String span) {
        try {
            return Spans.millis(span) / 1_000.0;
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage("--for: " + wrong.getMessage());
        }
    }

    private static Verb clearVerb() {
        return Verb.of(
                "delete",
                "Close faults, which returns their GPUs to service. The history keeps them.",
                List.of(
                        "stoker fault delete 7",
                        "stoker fault list --open -o name | xargs stoker fault delete"),
                spec -> {
                    Options.words(spec, "FAULT...", "Numbers of faults.");
                    Options.outputAndServer(spec);
                },
                FaultVerb::clear);
    }

    private static int clear(Arguments arguments, Session session) {
        for (String id :
                arguments.names(
                        "fault",
                        "expected the number of a fault; `stoker fault list --open` lists them")) {
            Listing.report(
                    arguments,
                    session,
                    Servers.client(arguments, session).faults().clear(id).json(),
                    "fault " + id + " closed");
        }
        return ExitCode.OK;
    }

    private static Listing<Fault> listing() {
        return new Listing<>(
                "fault",
                fault -> fault.metadata().id(),
                List.of(
                        right("ID", fault -> fault.metadata().id()),
                        left("KIND", fault -> fault.spec().kind()),
                        left("NODE", fault -> fault.spec().node()),
                        left("GPU", fault -> fault.spec().gpu()),
                        left("STATE", fault -> fault.status().state()),
                        left("OPENED", fault -> Cells.time(fault.status().openedAt())),
                        right("FOR", fault -> CellText.age((long) fault.status().openSeconds())),
                        left("INJECTED", fault -> fault.spec().injected() ? "yes" : "no"),
                        left("MESSAGE", fault -> fault.spec().message())));
    }
}
