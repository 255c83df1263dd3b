/// What the state knows of the files that jobs leave: where they are and their digests, never the
/// files themselves.
@NullMarked
package io.stoker.model.result;

import org.jspecify.annotations.NullMarked;
