/// The live shell: the one thread that owns the brain, the journal it writes to, the fleets it
/// orders, and the views that everybody else reads.
///
/// The thread takes messages in batches, steps the brain and carries out effects. Readers see
/// immutable images that it replaces. The leader acknowledges a heartbeat only after a majority has
/// confirmed its leadership since the heartbeat arrived (`LeadProof`), so no lease rests on a
/// replaced leader. Agents' streams and elections use platform threads: virtual threads would queue
/// behind the API's callers.
@NullMarked
package io.stoker.server.shell;

import org.jspecify.annotations.NullMarked;
