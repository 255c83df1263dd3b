/// Runs a script on the simulator: the production brain, with every feature, for hours of virtual
/// time. The fault trials of the package above cover the journal, the network and the agent.
@NullMarked
package io.stoker.chaos.feature;

import org.jspecify.annotations.NullMarked;
