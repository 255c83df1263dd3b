package io.stoker.model.feature;

import io.stoker.model.level.ClusterFeature;

/// What a job is held by when no person held it. These names have a space, which tells them from a
/// user's. The owner may release such a hold, and an operator's hold replaces it.
public final class AutomaticHold {
    public static final String IDLE = "idle rule";
    public static final String OVERRUN = "overrun rule";
    public static final String USED_NUMBER =
            "the rule for used job numbers (it may overwrite an earlier job's output file)";

    /// Followed by the failure that a rule of the job names.
    public static final String FAILURE_RULE = "rule for ";

    public static final String LOST_KEY =
            FAILURE_RULE
                    + "a lost key of private variables (restore the controller's ca/, or submit again)";

    public static final String MISSING_SECRET =
            FAILURE_RULE
                    + "missing secrets (it starts when `stoker secret set` has set each secret that it names)";

    public static final String RESTORED =
            FAILURE_RULE
                    + "restores (a node has run it since the backup; release it to run it again, or cancel it)";

    /// Followed by a code of the job's own list.
    public static final String EXIT_CODE = "exit code ";

    private AutomaticHold() {}

    /// {@return the holder to store} Earlier levels store a name that an operator can also have.
    public static String holder(String rule, int featureLevel) {
        return ClusterFeature.AUTOMATIC_HOLDS.isOn(featureLevel) ? rule : "stoker";
    }

    public static boolean ownerMayRelease(String heldBy, String owner, int featureLevel) {
        return heldBy.isEmpty() || heldBy.equals(owner) || is(heldBy, featureLevel);
    }

    public static boolean is(String heldBy, int featureLevel) {
        return ClusterFeature.AUTOMATIC_HOLDS.isOn(featureLevel)
                && (heldBy.equals(IDLE)
                        || heldBy.equals(OVERRUN)
                        || heldBy.equals(USED_NUMBER)
                        || heldBy.startsWith(FAILURE_RULE)
                        || heldBy.startsWith(EXIT_CODE));
    }
}
