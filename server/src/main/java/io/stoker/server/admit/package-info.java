/// The setting `admitCommand`: a site's program that refuses or changes jobs before the journal.
@NullMarked
package io.stoker.server.admit;

import org.jspecify.annotations.NullMarked;
