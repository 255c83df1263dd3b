/// Tells readers what has changed, so that they need not poll or scan: holds requests until their
/// job changes, and names the changed jobs to a scrape.
@NullMarked
package io.stoker.server.wait;

import org.jspecify.annotations.NullMarked;
