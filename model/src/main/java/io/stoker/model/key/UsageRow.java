package io.stoker.model.key;

/// One sum that a gateway reports.
public record UsageRow(UsageLabels labels, TokenCount count) {
    public static final int MAX_IN_BATCH = 500;
}
