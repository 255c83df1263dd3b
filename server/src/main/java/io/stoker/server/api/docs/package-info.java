/// The API's description, made from the routes and their records, and the static files.
@NullMarked
package io.stoker.server.api.docs;

import org.jspecify.annotations.NullMarked;
