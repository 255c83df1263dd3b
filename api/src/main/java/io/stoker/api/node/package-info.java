/// Nodes, their GPUs and their faults.
@NullMarked
package io.stoker.api.node;

import org.jspecify.annotations.NullMarked;
