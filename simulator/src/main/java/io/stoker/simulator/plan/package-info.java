/// Answers to questions of capacity: goals, the search for the least that meets them, and the
/// back-test against recorded waits.
@NullMarked
package io.stoker.simulator.plan;

import org.jspecify.annotations.NullMarked;
