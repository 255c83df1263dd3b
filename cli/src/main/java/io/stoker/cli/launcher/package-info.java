/// Verbs that the shell launcher carries out before Java starts.
@NullMarked
package io.stoker.cli.launcher;

import org.jspecify.annotations.NullMarked;
