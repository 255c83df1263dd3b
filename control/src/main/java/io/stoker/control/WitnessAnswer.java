package io.stoker.control;

/// A witness's answer about a silent node, as in `Input.WitnessAnswered`.
record WitnessAnswer(int nodeId, int subject, long askedAt, long leftMillis) {}
