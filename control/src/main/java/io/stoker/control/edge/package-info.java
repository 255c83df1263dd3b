/// Ports that other threads call. The brain itself uses none of them.
@NullMarked
package io.stoker.control.edge;

import org.jspecify.annotations.NullMarked;
