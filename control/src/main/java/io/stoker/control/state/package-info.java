/// The replicated state and the evolvers that apply events to it. Fields and mutators are
/// package-private, so other packages can only read. The scheduler's indexes are the exception: the
/// planner changes them in transactions that it rolls back.
///
/// # ClusterState
///
/// The class has three kinds of field. Replicated fields, such as the counters, jobs, nodes, queues
/// and the resource tables in `tables`, are copied by `image()`: a snapshot stores that copy and
/// `digest()` hashes it. Derived fields, such as the scheduler's indexes and the empty cluster, are
/// rebuilt after a restore. Local fields, such as the accountant and the node conditions in the
/// free index, are in no image and may differ between replicas, so the result of a command must not
/// depend on them.
///
/// The class has no lock. Accessors such as `jobs()` and `node(id)` return the live objects, which
/// only the brain's thread may read, and `empty()` even fills a cache. Other threads get copies,
/// such as `jobImage(id)`. `image()`, `digest()` and `gpuTime()` visit every job, so hot paths
/// avoid them.
@NullMarked
package io.stoker.control.state;

import org.jspecify.annotations.NullMarked;
