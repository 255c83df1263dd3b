/// Stoker as a library: a cluster inside the caller's process. Start at `Cluster`.
@NullMarked
package io.stoker.embedded;

import org.jspecify.annotations.NullMarked;
