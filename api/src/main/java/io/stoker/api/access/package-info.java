/// Tokens, browser sessions and the audit log.
@NullMarked
package io.stoker.api.access;

import org.jspecify.annotations.NullMarked;
