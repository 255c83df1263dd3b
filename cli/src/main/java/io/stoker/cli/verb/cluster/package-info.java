/// Verbs for operators: nodes, queues, reservations, policies, power, faults and events.
@NullMarked
package io.stoker.cli.verb.cluster;

import org.jspecify.annotations.NullMarked;
