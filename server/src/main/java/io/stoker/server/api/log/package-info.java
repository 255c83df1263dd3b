/// Workers' logs in the HTTP API, read from their nodes by bytes or by lines.
@NullMarked
package io.stoker.server.api.log;

import org.jspecify.annotations.NullMarked;
