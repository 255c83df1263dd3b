/// `stoker bench history`: queries of a large history, the cost of writing it, and its sums after
/// kills.
@NullMarked
package io.stoker.bench.history;

import org.jspecify.annotations.NullMarked;
