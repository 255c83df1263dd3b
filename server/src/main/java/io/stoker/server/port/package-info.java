/// Interfaces between the live shell and what surrounds it: the API, the journal and the logs of
/// nodes.
@NullMarked
package io.stoker.server.port;

import org.jspecify.annotations.NullMarked;
