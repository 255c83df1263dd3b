/// Finds hung and slow workers in their nodes' telemetry.
@NullMarked
package io.stoker.control.watch;

import org.jspecify.annotations.NullMarked;
