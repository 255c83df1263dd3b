/// Scripts written for Slurm: what their `#SBATCH` lines and the options of `sbatch` ask for, as a
/// job file.
///
/// Each option has one of four [Fate]s, told by name: nothing is dropped in silence.
@NullMarked
package io.stoker.spec.sbatch;

import org.jspecify.annotations.NullMarked;
