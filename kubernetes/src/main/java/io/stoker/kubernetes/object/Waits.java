package io.stoker.kubernetes.object;

/// Why a gang waits.
public final class Waits extends Exception {
    public static final String INCOMPLETE = "Incomplete";

    /// kube-scheduler has not offered nodes for every pod.
    public static final String UNFILTERED = "Unfiltered";

    private static final long serialVersionUID = 1;

    /// Changes with the reason, but not with the figures in its message.
    public final String code;

    /// Whether more nodes would let it start.
    public final boolean nodesHelp;

    public Waits(String why) {
        this(why, why, false);
    }

    public Waits(String code, String why, boolean nodesHelp) {
        super(why.substring(0, Math.min(why.length(), 900)), null, false, false);
        this.code = code;
        this.nodesHelp = nodesHelp;
    }

    public String why() {
        return String.valueOf(getMessage());
    }
}
