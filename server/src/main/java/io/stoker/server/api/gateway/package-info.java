/// The controller's side of gateways: the routing table, their reports and the check of their
/// callers' tokens.
@NullMarked
package io.stoker.server.api.gateway;

import org.jspecify.annotations.NullMarked;
