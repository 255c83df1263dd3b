package io.stoker.server.http.pipeline;

import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;

/// One step of the request path. [Front] lists the steps in their order.
@FunctionalInterface
interface Filter {
    /// {@return the reply of `next`, or one of the filter's own}
    ///
    /// @throws ProblemException to refuse the request
    Reply apply(Request request, Route.Handler next);
}
