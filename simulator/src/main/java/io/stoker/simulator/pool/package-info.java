/// Node pools in a simulation: the shipped autoscaler decides, and [PoolMachines] stands in for the
/// resume and suspend commands.
@NullMarked
package io.stoker.simulator.pool;

import org.jspecify.annotations.NullMarked;
