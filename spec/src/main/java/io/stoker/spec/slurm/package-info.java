/// What the controller, agents and the command line share of Slurm's commands.
@NullMarked
package io.stoker.spec.slurm;

import org.jspecify.annotations.NullMarked;
