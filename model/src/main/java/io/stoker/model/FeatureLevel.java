package io.stoker.model;

/// What all controllers of a cluster understand, as a number that only grows.
///
/// Controllers of two versions run side by side while a cluster is upgraded, and all of them apply
/// every command. So a command that an older version cannot read, or would apply in another way,
/// belongs to a new level: it is proposed once the state says that this level is reached, and until
/// then the cluster does what it did before. The leader raises the level when every controller has
/// said that it understands it.
public final class FeatureLevel {

    /// Everything up to the first version that knew of levels.
    public static final int FIRST = 1;

    /// Of jobs that are submitted one after the other, the journal holds what differs. Snapshots
    /// hold once what the tasks of an array have in common.
    public static final int SIMILAR_JOBS = 2;

    /// Nodes have witnesses and announce planned stops ([NodeLease]), enforce time limits without a
    /// leader, and repeat faults until they are acknowledged.
    public static final int WITNESSES = 3;

    /// The newest level that this version understands.
    public static final int NEWEST = WITNESSES;

    private FeatureLevel() {}
}
