/// Training of the order `learned` on experiment files, with threads.
@NullMarked
package io.stoker.simulator.edge.learn;

import org.jspecify.annotations.NullMarked;
