/// What jobs share within an NVLink domain.
@NullMarked
package io.stoker.control.fabric;

import org.jspecify.annotations.NullMarked;
