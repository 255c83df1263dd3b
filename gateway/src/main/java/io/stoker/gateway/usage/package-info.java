/// Counts the tokens in answers, and holds keys to their limits. It keeps no text of a prompt or an
/// answer.
@NullMarked
package io.stoker.gateway.usage;

import org.jspecify.annotations.NullMarked;
