/// The rules of HTTP for a reverse proxy.
@NullMarked
package io.stoker.gateway.http;

import org.jspecify.annotations.NullMarked;
