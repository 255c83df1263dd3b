package io.stoker.model.key;

import io.soabase.recordbuilder.core.RecordBuilder;

/// What some requests used.
///
/// @param at the start of the period in which they ended
/// @param estimated those of the requests for which the engine gave no final count
@RecordBuilder
public record TokenCount(long at, long requests, long prompt, long completion, long estimated) {
    public static final TokenCount ZERO = new TokenCount(0, 0, 0, 0, 0);

    /// Sums stop here, so that they neither overflow nor lose digits in JSON.
    public static final long MAX = 1_000_000_000_000_000L;

    /// {@return the sum, at the earlier time}
    public TokenCount plus(TokenCount other) {
        return new TokenCount(
                Math.min(at, other.at),
                Math.min(MAX, requests + other.requests),
                Math.min(MAX, prompt + other.prompt),
                Math.min(MAX, completion + other.completion),
                Math.min(MAX, estimated + other.estimated));
    }

    public TokenCount withAt(long time) {
        return TokenCountBuilder.builder(this).at(time).build();
    }

    public long tokens() {
        return prompt + completion;
    }
}
