/// The gateway: takes callers' requests and passes them to the replicas of services.
///
/// `Gateway` opens the port. `Dispatcher` checks a request and finds its service, `Call` is the
/// caller's side of it and `Forward` one try at a replica. All of that runs on one event loop.
/// `Sync` talks to a `ControlPlane` on threads of its own, and `control.route` makes the decisions.
@NullMarked
package io.stoker.gateway;

import org.jspecify.annotations.NullMarked;
