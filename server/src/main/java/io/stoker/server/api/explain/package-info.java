/// Why a job waits, what would happen to a new one, and what the scheduler decided, in the HTTP
/// API.
@NullMarked
package io.stoker.server.api.explain;

import org.jspecify.annotations.NullMarked;
