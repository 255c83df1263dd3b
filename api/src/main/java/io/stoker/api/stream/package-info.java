/// The messages of `/api/v1/stream` that are no resources.
@NullMarked
package io.stoker.api.stream;

import org.jspecify.annotations.NullMarked;
