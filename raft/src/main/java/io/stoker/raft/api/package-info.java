/// What the journal's owner passes in and gets back: configuration, members, status, callbacks.
@NullMarked
package io.stoker.raft.api;

import org.jspecify.annotations.NullMarked;
