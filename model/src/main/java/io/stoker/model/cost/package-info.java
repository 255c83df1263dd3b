/// The arithmetic of the ledger: rates that change over time, and what held GPU time costs under
/// them. Live clusters, their history and the simulator all compute with these types.
@NullMarked
package io.stoker.model.cost;

import org.jspecify.annotations.NullMarked;
