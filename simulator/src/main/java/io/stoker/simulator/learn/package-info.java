/// Deep Q-learning of the order `learned` in the simulator. [Training] plays each [Episode] that
/// [Windows] cuts from the workloads, an [Explorer] turns its choices into transitions, and
/// [QLearner] learns from those. Threads and files are the caller's.
@NullMarked
package io.stoker.simulator.learn;

import org.jspecify.annotations.NullMarked;
