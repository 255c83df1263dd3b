package io.stoker.server.http.pipeline;

import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;

/// Runs a route in a [ChangeScope], and gives its reply the version for a later `If-Match`.
record ChangeFilter(Controller whole) implements Filter {
    @Override
    public Reply apply(Request request, Route.Handler next) {
        return ChangeScope.run(
                whole, request.header("if-match"), () -> tagged(request, next.handle(request)));
    }

    private Reply tagged(Request request, Reply reply) {
        boolean showsState =
                request.route().permission().isPresent() && request.route().reply().isPresent();
        return showsState && reply instanceof Reply.Full full
                ? full.with("ETag", '"' + ChangeScope.version(whole.views()) + '"')
                : reply;
    }
}
