/// What every verb is made of: [CommandTree] finds the [Verb], parses its [Arguments] and runs it
/// in a [Session].
///
/// Data goes to standard output, messages to standard error, and the exit code says what happened
/// ([ExitCode]).
@NullMarked
package io.stoker.cli.core;

import org.jspecify.annotations.NullMarked;
