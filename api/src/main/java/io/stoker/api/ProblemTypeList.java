package io.stoker.api;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("All error codes.")
public record ProblemTypeList(List<ProblemType> problems) {}
