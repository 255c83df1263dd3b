/// The bytes of a sweep's search.
@NullMarked
package io.stoker.protocol.search;

import org.jspecify.annotations.NullMarked;
