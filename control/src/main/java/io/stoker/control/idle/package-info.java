/// Warns jobs whose GPUs are idle, and gives those GPUs to waiting jobs.
@NullMarked
package io.stoker.control.idle;

import org.jspecify.annotations.NullMarked;
