/// The way from the listener to a route's handler: one list of filters, which stands in `Front`.
@NullMarked
package io.stoker.server.http.pipeline;

import org.jspecify.annotations.NullMarked;
