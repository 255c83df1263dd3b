/// How automation takes broken GPUs and nodes out of service, within limits, and returns them.
@NullMarked
package io.stoker.control.repair;

import org.jspecify.annotations.NullMarked;
