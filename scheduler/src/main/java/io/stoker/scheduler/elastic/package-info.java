/// Shrinks elastic gangs to make room, and grows them into idle GPUs.
@NullMarked
package io.stoker.scheduler.elastic;

import org.jspecify.annotations.NullMarked;
