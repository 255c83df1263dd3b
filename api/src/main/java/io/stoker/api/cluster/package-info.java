/// The cluster as a whole: totals, events, controllers, health and the job generator.
@NullMarked
package io.stoker.api.cluster;

import org.jspecify.annotations.NullMarked;
