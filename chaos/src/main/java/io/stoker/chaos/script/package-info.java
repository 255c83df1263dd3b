/// Draws the script of a feature trial from a seed. A script is an experiment file with further
/// lines `#> SECONDS STEP`, so it can be printed, edited, shrunk line by line and kept as a test.
@NullMarked
package io.stoker.chaos.script;

import org.jspecify.annotations.NullMarked;
