/// Health and failure risk of GPUs, nodes, racks and the cluster.
@NullMarked
package io.stoker.api.health;

import org.jspecify.annotations.NullMarked;
