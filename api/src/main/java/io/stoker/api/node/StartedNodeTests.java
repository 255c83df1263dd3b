package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The tests of the nodes that one request named.")
public record StartedNodeTests(String apiVersion, String kind, List<NodeTestReport> items) {}
