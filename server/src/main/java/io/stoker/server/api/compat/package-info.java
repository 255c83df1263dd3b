/// The short calls outside `/api/v1`, and Slurm's commands over HTTP.
@NullMarked
package io.stoker.server.api.compat;

import org.jspecify.annotations.NullMarked;
