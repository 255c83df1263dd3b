/// How records print themselves for the digest of a state.
@NullMarked
package io.stoker.model.digest;

import org.jspecify.annotations.NullMarked;
