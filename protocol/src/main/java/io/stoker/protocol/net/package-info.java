/// Chooses TCP ports for servers that have no fixed one.
@NullMarked
package io.stoker.protocol.net;

import org.jspecify.annotations.NullMarked;
