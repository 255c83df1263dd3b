/// The cluster as a whole in the HTTP API: totals, events, controllers, health, metrics, backups
/// and the job generator.
@NullMarked
package io.stoker.server.api.cluster;

import org.jspecify.annotations.NullMarked;
