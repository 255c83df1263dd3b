/// The short calls outside `/api/v1`, and Slurm's commands.
@NullMarked
package io.stoker.api.compat;

import org.jspecify.annotations.NullMarked;
