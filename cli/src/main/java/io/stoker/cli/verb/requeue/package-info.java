/// The choice of `stoker requeue` between a checkpoint and the start.
@NullMarked
package io.stoker.cli.verb.requeue;

import org.jspecify.annotations.NullMarked;
