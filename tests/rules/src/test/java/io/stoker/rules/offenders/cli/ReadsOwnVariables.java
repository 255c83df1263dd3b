package io.stoker.rules.offenders.cli;

public final class ReadsOwnVariables {
    boolean hasToken() {
        return System.getenv().containsKey("STOKER_TOKEN");
    }
}
