package io.stoker.control.loop;

/// A scheduling cycle threw, which is a bug of ours. Planning changes nothing that the journal
/// made, so the state's image is sound; its indexes may be left in the middle of a trial, so this
/// brain is not to be stepped again.
public final class PlanningFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    public PlanningFailure(RuntimeException bug) {
        super(bug);
    }
}
