/// Heartbeats of many nodes that reach the leader through one of them.
///
/// Heartbeats and answers are sealed, so an aggregator can do no more than a network can, and
/// `AgentCore` does not know of it. It serves several racks, because one rack is too small to fill
/// a bundle. It never judges whether a node is alive, because it would then have to be trusted.
@NullMarked
package io.stoker.agent.rack;

import org.jspecify.annotations.NullMarked;
