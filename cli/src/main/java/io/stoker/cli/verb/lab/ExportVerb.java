package io.stoker.cli.verb.lab;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.YamlWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker export`.
public final class ExportVerb extends NamedVerb {

    public ExportVerb() {
        super(
                "export",
                Group.NODES,
                "Print the policy, queues, prices, pools and reservations as one file.",
                List.of("stoker export > lab.yaml"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        Json lab = Servers.client(arguments, session).lab().json();
        Listing.printDocument(
                session,
                Listing.format(arguments),
                lab,
                () -> session.out().print(YamlWriter.write(lab)));
        return ExitCode.OK;
    }
}
