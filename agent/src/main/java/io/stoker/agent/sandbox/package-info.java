/// What a worker runs as and may see: user, environment, secrets, mounts and container.
@NullMarked
package io.stoker.agent.sandbox;

import org.jspecify.annotations.NullMarked;
