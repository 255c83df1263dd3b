/// Tokens, browser sessions and the audit log in the HTTP API.
@NullMarked
package io.stoker.server.api.access;

import org.jspecify.annotations.NullMarked;
