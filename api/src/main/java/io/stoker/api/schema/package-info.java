/// Annotations that add to a record what its Java types cannot say. The server reads them to write
/// replies and OpenAPI schemas; a client that only binds JSON can ignore them.
@NullMarked
package io.stoker.api.schema;

import org.jspecify.annotations.NullMarked;
