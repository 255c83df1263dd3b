package io.stoker.server.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.port.Controller;
import io.stoker.spec.document.Fields;
import java.util.List;
import java.util.Optional;

/// `/api/v1/controllers`: who the controllers of this cluster are, how another one comes in, and
/// how one goes.
final class ControllerRoutes {

    private static final String TAG = "controllers";
    private static final String PATH = "/api/v1/controllers";

    private final Controller controller;

    ControllerRoutes(Controller controller) {
        this.controller = controller;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                                PATH,
                                TAG,
                                "The controllers, which of them leads and how far each is",
                                this::list)
                        .replies("ControllerList"),
                Route.post(
                                PATH,
                                TAG,
                                "Lets a controller in that is about to start, and tells it with whom it will be",
                                this::admit)
                        .query("clock", "integer", "what its clock shows, epoch milliseconds")
                        .takes("NewController")
                        .replies("Admission"),
                Route.get(
                                PATH + "/{name}",
                                TAG,
                                "Removes a controller; the others go on without it",
                                this::remove)
                        .as("DELETE")
                        .replies("ControllerList"));
    }

    private Reply list(Request request) {
        JournalStatus status = controller.members().status();
        return Reply.json(
                Listing.of(request.query())
                        .page(
                                "ControllerList",
                                controller.views().index(),
                                status.members(),
                                one -> shape(status, one)));
    }

    /// {@return one of them, as lists and the live stream show it}
    static ObjectNode shape(JournalStatus status, JournalStatus.Seen seen) {
        JournalMember member = seen.member();
        ObjectNode node = Json.object();
        node.putObject("metadata").put("name", member.name());
        node.putObject("spec")
                .put("http", member.http())
                .put("raft", member.raft())
                .put("agents", member.agents());
        boolean leads = status.leader().filter(member.name()::equals).isPresent();
        ObjectNode now =
                node.putObject("status")
                        .put("role", leads ? "leader" : "follower")
                        .put("answers", member.name().equals(status.self()))
                        .put("entriesBehind", seen.behind());
        if (seen.silentMillis().isPresent()) {
            now.put("silentSeconds", seen.silentMillis().getAsLong() / 1_000.0);
        } else {
            now.putNull("silentSeconds");
        }
        return node;
    }

    /// Who wants to come in.
    private record Newcomer(JournalMember member, Optional<String> seat) {}

    private Reply admit(Request request) {
        Newcomer newcomer = Bodies.fields(request, ControllerRoutes::newcomer);
        try {
            Admission admission =
                    controller
                            .members()
                            .admit(
                                    newcomer.member(),
                                    newcomer.seat(),
                                    request.query().number("clock"));
            ObjectNode node = Json.ofKind("Admission");
            node.put("cluster", admission.cluster().toString()).put("seat", admission.seat());
            ObjectNode members = node.putObject("members");
            admission
                    .members()
                    .forEach((seat, one) ->
                            members.putObject(seat)
                                    .put("name", one.name())
                                    .put("http", one.http())
                                    .put("raft", one.raft())
                                    .put("agents", one.agents()));
            return Reply.json(201, node);
        } catch (JournalException refused) {
            throw refused(refused);
        }
    }

    private static Newcomer newcomer(Fields fields) {
        String name = required(fields, "name");
        String raft = required(fields, "raft");
        String http = fields.text("http").orElse("");
        String agents = fields.text("agents").orElse("");
        Optional<String> seat = fields.text("seat");
        JournalMember nobody = new JournalMember("nobody", "127.0.0.1:1", "", "");
        return new Newcomer(
                fields.made("name", nobody, () -> new JournalMember(name, raft, http, agents)),
                seat);
    }

    private static String required(Fields fields, String name) {
        return fields.text(name)
                .orElseGet(() -> {
                    fields.missing(name, name + ": expected a text, found none");
                    return "";
                });
    }

    private Reply remove(Request request) {
        try {
            controller.members().remove(request.pathValue("name"));
        } catch (JournalException refused) {
            throw refused(refused);
        }
        return list(request);
    }

    private ProblemException refused(JournalException why) {
        boolean leads = controller.views().ready();
        return new ProblemException(
                Problem.of(
                        leads ? ProblemCode.CONTROLLERS_REFUSED : ProblemCode.NOT_LEADER,
                        String.valueOf(why.getMessage())));
    }
}
