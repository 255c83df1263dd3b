/// The live stream: Server-Sent Events for the topics that the kinds of resources offer, and the
/// heatmap.
@NullMarked
package io.stoker.server.api.stream;

import org.jspecify.annotations.NullMarked;
