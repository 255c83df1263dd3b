/// Verbs about the command itself: settings, shell completion and version.
@NullMarked
package io.stoker.cli.verb.tool;

import org.jspecify.annotations.NullMarked;
