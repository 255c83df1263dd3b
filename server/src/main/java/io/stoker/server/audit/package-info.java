/// The audit log: its entries, its chained files, and which refusals get a line.
@NullMarked
package io.stoker.server.audit;

import org.jspecify.annotations.NullMarked;
