/// Replies that come from the history database.
@NullMarked
package io.stoker.api.history;

import org.jspecify.annotations.NullMarked;
