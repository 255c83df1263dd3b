/// Requests, replies, routes and errors, free of the web server's types, and what handlers share:
/// reading bodies, paging, JSON, and asking the controller. Handlers run on virtual threads and may
/// block.
@NullMarked
package io.stoker.server.http;

import org.jspecify.annotations.NullMarked;
