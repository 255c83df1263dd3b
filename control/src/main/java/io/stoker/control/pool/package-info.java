/// Node autoscaling. [PoolLoop] asks [PoolDemand] which sleeping nodes the scheduler would use, and
/// journals one [PoolStep] for each pool. A shell runs the commands that the state lists as
/// pending.
@NullMarked
package io.stoker.control.pool;

import org.jspecify.annotations.NullMarked;
