/// What nodes find out about the health of their GPUs, and the detectors that find it. Agents and
/// the simulator run the same detectors, so the leader gets findings and not raw series.
@NullMarked
package io.stoker.model.health;

import org.jspecify.annotations.NullMarked;
