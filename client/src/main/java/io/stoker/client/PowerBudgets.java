package io.stoker.client;

import io.stoker.api.policy.PowerBudgetChange;
import io.stoker.api.policy.PowerBudgetStatus;
import io.stoker.api.policy.PowerDomainRequest;

/// Power budgets of racks, blocks and the cluster.
public final class PowerBudgets extends Resources<PowerBudgetStatus> {
    PowerBudgets(Endpoint collection) {
        super(collection, PowerBudgetStatus.class);
    }

    public Reply<PowerBudgetStatus> set(PowerBudgetChange budget) {
        return collection().send("PUT", budget, PowerBudgetStatus.class);
    }

    public Reply<PowerBudgetStatus> lift(PowerDomainRequest domain) {
        return collection().send("DELETE", domain, PowerBudgetStatus.class);
    }
}
