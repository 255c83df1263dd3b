/// The cluster as readers see it: immutable images that events replace, with recent events, plans
/// and telemetry.
@NullMarked
package io.stoker.server.view;

import org.jspecify.annotations.NullMarked;
