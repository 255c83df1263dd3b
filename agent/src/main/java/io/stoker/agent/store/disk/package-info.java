/// File access of the checkpoint store: ordered writes and syncs, and safe reads of a user's files.
@NullMarked
package io.stoker.agent.store.disk;

import org.jspecify.annotations.NullMarked;
