package io.stoker.api.explain;

import io.stoker.api.schema.Doc;

@Doc("The pending jobs that wait for one reason. A pending array counts as one job.")
public record WaitReasonCount(
        String code,
        int jobs,
        @Doc("the reason of the job that has waited longest") String example,
        @Doc("of that job") double waitSeconds) {}
