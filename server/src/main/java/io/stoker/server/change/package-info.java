/// Gives overlapping requests the result of one serial order, and checks `If-Match`.
@NullMarked
package io.stoker.server.change;

import org.jspecify.annotations.NullMarked;
