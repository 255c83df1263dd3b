/// What a cycle adds around the line of an order: tiers above it, and shares among users below it.
@NullMarked
package io.stoker.scheduler.line;

import org.jspecify.annotations.NullMarked;
