/// Puts recorded jobs on an experiment's nodes and queues, and names each thing that has to differ
/// from the record.
@NullMarked
package io.stoker.simulator.edge.replay;

import org.jspecify.annotations.NullMarked;
