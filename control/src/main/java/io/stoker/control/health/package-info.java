/// Failure risk: the leader's forecast for each node from fault history and findings, how good the
/// forecasts were, and what the leader does about them.
@NullMarked
package io.stoker.control.health;

import org.jspecify.annotations.NullMarked;
