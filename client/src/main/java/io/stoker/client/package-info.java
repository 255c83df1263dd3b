/// The HTTP API in Java. [StokerClient] is the entry point; requests and replies are the records of
/// `io.stoker.api`.
@NullMarked
package io.stoker.client;

import org.jspecify.annotations.NullMarked;
