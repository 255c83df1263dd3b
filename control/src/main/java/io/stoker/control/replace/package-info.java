/// What the leader does to replace and move the workers of running gangs: placement and timeouts.
@NullMarked
package io.stoker.control.replace;

import org.jspecify.annotations.NullMarked;
