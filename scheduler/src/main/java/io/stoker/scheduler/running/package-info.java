/// Running gangs, and what each queue and user holds and has used.
@NullMarked
package io.stoker.scheduler.running;

import org.jspecify.annotations.NullMarked;
