package io.stoker.bench.realistic;

/// What the jobs of an [OverloadedTrace] differ in, beside size, priority, user and run time.
public enum Mix {
    /// Nothing else: each GPU comes with 4 cores and 16 GiB, so only GPUs run out.
    GPUS,
    /// 2 to 20 cores and 8 to 160 GiB a GPU, on nodes with 16 cores and 128 GiB a GPU.
    HOST,
    /// Gangs prefer one rack, and half of those that are smaller than a rack require one.
    TOPOLOGY,
    /// As [#GPUS], in 20 queues of unequal load. Each has an equal quota and 50 users, who may run
    /// 16 jobs each.
    TENANTS
}
