package io.stoker.control.loop;

/// A witness's answer about a silent node, as in `Input.WitnessAnswered`.
public record WitnessAnswer(int nodeId, int subject, long askedAt, long leftMillis) {}
