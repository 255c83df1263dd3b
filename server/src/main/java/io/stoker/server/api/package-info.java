/// The HTTP API, its live stream, metrics, documentation and the dashboard's files, on one port.
/// `HttpFaces` lists the kinds of resources, each a `ResourceApi` in one of the packages below, and
/// opens the port.
@NullMarked
package io.stoker.server.api;

import org.jspecify.annotations.NullMarked;
