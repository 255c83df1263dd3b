/// The members of a gang in orders: plain, or packed.
@NullMarked
package io.stoker.protocol.gang;

import org.jspecify.annotations.NullMarked;
