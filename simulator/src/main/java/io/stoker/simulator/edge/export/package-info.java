/// The jobs of a Stoker cluster as the rows of a trace.
@NullMarked
package io.stoker.simulator.edge.export;

import org.jspecify.annotations.NullMarked;
