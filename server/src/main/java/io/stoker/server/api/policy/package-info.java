/// Queues, reservations, power budgets and scheduling policies in the HTTP API.
@NullMarked
package io.stoker.server.api.policy;

import org.jspecify.annotations.NullMarked;
