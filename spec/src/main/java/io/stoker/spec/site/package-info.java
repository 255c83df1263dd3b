/// Reads the configuration of a Slurm site, and writes what sets up the same under Stoker.
/// [io.stoker.spec.site.SlurmSite] is the entry point. A value that no class takes from its line is
/// reported as left out.
@NullMarked
package io.stoker.spec.site;

import org.jspecify.annotations.NullMarked;
