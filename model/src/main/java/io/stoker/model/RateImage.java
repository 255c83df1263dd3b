package io.stoker.model;

import io.stoker.model.cost.Rate;

/// A price or carbon intensity as the state stores it.
public record RateImage(Rate rate) implements Resource {

    public static final String KIND = "rate";

    @Override
    public Subject subject() {
        return Subject.of(KIND, rate.name());
    }
}
