/// Reads a planner's question, and runs the experiments that answer it.
@NullMarked
package io.stoker.simulator.edge.plan;

import org.jspecify.annotations.NullMarked;
