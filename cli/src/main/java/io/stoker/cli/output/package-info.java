/// How the CLI prints: lists in each format, tables, and times.
@NullMarked
package io.stoker.cli.output;

import org.jspecify.annotations.NullMarked;
