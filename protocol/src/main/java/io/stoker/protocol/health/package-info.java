/// Codecs of what nodes report about their health.
@NullMarked
package io.stoker.protocol.health;

import org.jspecify.annotations.NullMarked;
