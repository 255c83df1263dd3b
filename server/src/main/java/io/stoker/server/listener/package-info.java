/// An HTTP/1.1 server whose handlers run on virtual threads and may block, with limits on
/// connections and on slow clients. It knows nothing of Stoker's API.
///
/// Only this package uses Vert.x.
@NullMarked
package io.stoker.server.listener;

import org.jspecify.annotations.NullMarked;
