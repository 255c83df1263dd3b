/// What one kind of resource gives to the HTTP API: routes, descriptions of its events, and topics
/// of the live stream.
@NullMarked
package io.stoker.server.api.resource;

import org.jspecify.annotations.NullMarked;
