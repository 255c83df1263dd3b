package io.stoker.api;

import java.util.List;

/// One page of a list. Its `kind` and its schema are named after the items: `JobList`, `NodeList`.
public record Page<T>(String apiVersion, String kind, ListMetadata metadata, List<T> items) {}
