/// Slurm's commands outside a job. They share their option parser with the agent's.
@NullMarked
package io.stoker.dist.verb.slurm;

import org.jspecify.annotations.NullMarked;
