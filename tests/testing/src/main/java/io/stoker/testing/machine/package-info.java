/// GPU machines as test data.
@NullMarked
package io.stoker.testing.machine;

import org.jspecify.annotations.NullMarked;
