package io.stoker.model.key;

import java.util.List;

/// Where an access token counts. Only keys have grants and limits; a limit of 0 means none.
///
/// @param maxOpen requests that are open or wait
/// @param tokens prompt and completion tokens in each `period`
public record TokenScope(
        Kind kind,
        List<Grant> grants,
        double requestsPerSecond,
        int maxOpen,
        long tokens,
        BudgetPeriod period) {
    public static final int MAX_MODELS = 64;
    public static final TokenScope API =
            new TokenScope(Kind.API, List.of(), 0, 0, 0, BudgetPeriod.TOTAL);
    public static final TokenScope GATEWAY =
            new TokenScope(Kind.GATEWAY, List.of(), 0, 0, 0, BudgetPeriod.TOTAL);

    public enum Kind {
        /// Whatever the token's role allows.
        API,
        /// Inference with the granted models.
        KEY,
        /// The calls that a gateway makes to controllers.
        GATEWAY
    }

    /// @param model a model, or a service with all its models
    /// @param owner of the service when the key was made, so that another user who takes the name
    ///   later gets no prompts
    public record Grant(String model, String owner) {
        public Grant {
            UsageLabels.requireName("models", model);
        }
    }

    public TokenScope {
        grants = List.copyOf(grants);
        if (grants.size() > MAX_MODELS || kind == Kind.KEY && grants.isEmpty()) {
            throw new IllegalArgumentException(
                    "models: expected 1 to %d names, found %d; `stoker services` lists them"
                            .formatted(MAX_MODELS, grants.size()));
        }
    }

    public boolean isKey() {
        return kind == Kind.KEY;
    }

    public boolean isApi() {
        return kind == Kind.API;
    }

    /// {@return whether a key names this model or service of this owner}
    public boolean names(String model, String owner) {
        for (Grant grant : grants) {
            if (grant.model().equals(model) && grant.owner().equals(owner)) {
                return true;
            }
        }
        return false;
    }

    /// {@return a text that changes with any limit}
    public String limitsText() {
        return requestsPerSecond + " " + maxOpen + " " + tokens + " " + period;
    }
}
