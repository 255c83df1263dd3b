package io.stoker.client;

import io.stoker.api.cost.Price;
import io.stoker.api.cost.PriceChange;
import org.jspecify.annotations.Nullable;

/// Prices by GPU type, `*`, `energy` or `carbon`.
public final class PriceList extends Resources<Price> {
    PriceList(Endpoint collection) {
        super(collection, Price.class);
    }

    public Reply<Price> set(String name, PriceChange change) {
        return collection().at(name).send("PUT", change, Price.class);
    }

    /// @param from null for now
    public Reply<Price> unset(String name, @Nullable String from) {
        return collection().at(name).with(Query.NONE.with("from", from)).delete(Price.class);
    }
}
