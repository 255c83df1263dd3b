package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Values;

@Doc("A user's use of a queue under the policy `userShare`. 32 cores or 256 GiB count as one GPU.")
public record UserShare(
        String queue,
        String user,
        @Values({"real", "simulated"}) String realm,
        double heldGpus,
        @Doc("the decayed average of `heldGpus`") double recentGpus,
        @Doc("the user's part of what all users hold and held recently") double useRatio,
        @Doc("1 for the user who goes first among jobs of one priority") int rank,
        @Doc("how many users are ranked") int users) {}
