/// The leader's part in results. [ResultKeeper] has them sealed and moved, [ResultRelay] passes
/// them to starting workers, and [ResultReading] to users. All three read through [PartSources].
@NullMarked
package io.stoker.server.result;

import org.jspecify.annotations.NullMarked;
