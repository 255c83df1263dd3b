/// Node pools and their autoscaler.
@NullMarked
package io.stoker.api.pool;

import org.jspecify.annotations.NullMarked;
