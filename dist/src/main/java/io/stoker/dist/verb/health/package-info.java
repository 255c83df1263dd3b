/// `stoker health`.
@NullMarked
package io.stoker.dist.verb.health;

import org.jspecify.annotations.NullMarked;
