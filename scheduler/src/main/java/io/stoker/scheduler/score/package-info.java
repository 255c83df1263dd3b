/// Placement policies: which of the nodes with room a worker gets. Scores are cached per node and
/// recomputed only when the node changes.
@NullMarked
package io.stoker.scheduler.score;

import org.jspecify.annotations.NullMarked;
