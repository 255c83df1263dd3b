/// Reads tables as spreadsheets, statistics programs and `sacct` write them: separators, quotes,
/// letter case, decimal commas, title rows and fixed widths.
@NullMarked
package io.stoker.simulator.edge.table;

import org.jspecify.annotations.NullMarked;
