/// Ports and probes of the workers that are replicas of a service.
@NullMarked
package io.stoker.agent.probe;

import org.jspecify.annotations.NullMarked;
