/// The product as it is shipped. [Verbs] lists the client verbs of the module `cli` beside those
/// that need the server, the agent or the simulator in their own process.
@NullMarked
package io.stoker.dist;

import org.jspecify.annotations.NullMarked;
