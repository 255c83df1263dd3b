/// Reads the recorded load of a service for an experiment.
@NullMarked
package io.stoker.simulator.edge.load;

import org.jspecify.annotations.NullMarked;
