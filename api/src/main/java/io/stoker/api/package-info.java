/// Requests and replies of the HTTP API as plain records. The server's replies and the schemas of
/// `/openapi.json` are made from them.
///
/// A component's name is its name in JSON, without the trailing `_` that a Java keyword needs.
/// Times are RFC 3339 strings. Enumerations are strings, so that a client can read the replies of a
/// newer server. A request leaves out its null components.
@NullMarked
package io.stoker.api;

import org.jspecify.annotations.NullMarked;
