/// Chooses and prints the lines of a log.
@NullMarked
package io.stoker.cli.verb.log;

import org.jspecify.annotations.NullMarked;
