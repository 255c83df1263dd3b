/// What the tests of all modules share. It is not shipped.
@NullMarked
package io.stoker.testing;

import org.jspecify.annotations.NullMarked;
