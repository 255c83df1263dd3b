package io.stoker.kubernetes;

/// Why a gang waits.
final class Waits extends Exception {
    static final String INCOMPLETE = "Incomplete";

    /// kube-scheduler has not offered nodes for every pod.
    static final String UNFILTERED = "Unfiltered";

    private static final long serialVersionUID = 1;

    /// Changes with the reason, but not with the figures in its message.
    final String code;

    /// Whether more nodes would let it start.
    final boolean nodesHelp;

    Waits(String why) {
        this(why, why, false);
    }

    Waits(String code, String why, boolean nodesHelp) {
        super(why.substring(0, Math.min(why.length(), 900)), null, false, false);
        this.code = code;
        this.nodesHelp = nodesHelp;
    }

    String why() {
        return String.valueOf(getMessage());
    }
}
