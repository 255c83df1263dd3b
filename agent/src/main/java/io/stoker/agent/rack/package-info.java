/// Heartbeats of many nodes that reach the leader through one of them.
@NullMarked
package io.stoker.agent.rack;

import org.jspecify.annotations.NullMarked;
