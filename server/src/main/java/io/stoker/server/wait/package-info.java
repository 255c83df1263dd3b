/// Holds requests until their job changes, so that clients need not poll.
@NullMarked
package io.stoker.server.wait;

import org.jspecify.annotations.NullMarked;
