package io.stoker.api.stream;

import io.stoker.api.node.Fault;
import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("Faults that opened or closed.")
public record FaultChanges(List<Fault> changed) {}
