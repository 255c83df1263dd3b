package io.stoker.api.result;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Values;
import java.util.List;

@Doc("The files that a job's newest run has written.")
public record ResultStatus(
        @Doc("`open` until the run has ended and its checksums are made")
                @Values({"open", "sealed", "partial", "deleted"})
                String state,
        @Doc("of its sealed parts") long files,
        long bytes,
        @Doc("the nodes that have a part, and `resultStore`") List<String> places,
        @Doc("what cannot be read, and why") List<String> missing) {}
