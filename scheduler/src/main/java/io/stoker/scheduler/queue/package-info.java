/// Waiting jobs, grouped by shape so that a cycle costs by shapes and not by jobs, and the turns
/// that queues take.
///
/// # PendingQueue
///
/// Each entry is in exactly one shape, and each shape in one demand. A shape goes with its last
/// entry, and a demand with its last shape. An array is one entry for all its waiting tasks, which
/// `size()` counts singly. An entry's rank is computed when it is added. Whatever changes a rank
/// later must move the entry, as `tasksChanged` and `ring` do; a new order or tier ranks all
/// entries again. Adding a job twice throws, and removing an absent one does nothing.
///
/// Before a cycle, `begin` forgets the refusals that no longer hold: after a change of free
/// capacity, of the rules, of a queue's limits or of its pause. `ring` then releases the shapes
/// that waited for a time. A change that neither method sees leaves a job waiting although it fits.
/// After the cycle, `end` makes a new `Reasons`, which other threads may read. The queue itself has
/// no lock.
@NullMarked
package io.stoker.scheduler.queue;

import org.jspecify.annotations.NullMarked;
