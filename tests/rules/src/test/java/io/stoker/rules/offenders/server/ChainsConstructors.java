package io.stoker.rules.offenders.server;

public record ChainsConstructors(int first, int second, int third) {
    ChainsConstructors(int first, int second) {
        this(first, second, 0);
    }

    ChainsConstructors(int first) {
        this(first, 0);
    }
}
