package io.stoker.api.stream;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The first message of a stream.")
public record StreamHello(List<String> topics, boolean resumed) {}
