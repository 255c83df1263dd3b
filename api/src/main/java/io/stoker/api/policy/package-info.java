/// What operators set to share the cluster: queues, reservations, power budgets and scheduling
/// policies.
@NullMarked
package io.stoker.api.policy;

import org.jspecify.annotations.NullMarked;
