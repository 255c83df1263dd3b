/// Interactive work in jobs: commands, terminals, standard input and ports.
@NullMarked
package io.stoker.cli.verb.attach;

import org.jspecify.annotations.NullMarked;
