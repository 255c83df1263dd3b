/// The routes that read the history database.
@NullMarked
package io.stoker.server.api.history;

import org.jspecify.annotations.NullMarked;
