/// Named results.
@NullMarked
package io.stoker.api.result;

import org.jspecify.annotations.NullMarked;
