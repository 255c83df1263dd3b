/// The uploads that a controller keeps for its jobs.
@NullMarked
package io.stoker.server.upload;

import org.jspecify.annotations.NullMarked;
