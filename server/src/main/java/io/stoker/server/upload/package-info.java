/// The uploads that a controller keeps for its jobs, and the inputs that it passes between nodes.
@NullMarked
package io.stoker.server.upload;

import org.jspecify.annotations.NullMarked;
