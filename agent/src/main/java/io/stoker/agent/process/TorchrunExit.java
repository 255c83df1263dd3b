package io.stoker.agent.process;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `torchrun` ends with 1 whatever its ranks did, and prints their codes in a summary. A job's exit
/// codes and retry rules mean those of the ranks.
final class TorchrunExit {
    private static final String ROOT_CAUSE = "Root Cause (first observed failure):";
    private static final Pattern CODE = Pattern.compile("(?m)^ +exitcode +: (-?\\d{1,3}) \\(pid");
    private static final int MAX_CODE = 255;

    private TorchrunExit() {}

    /// {@return the code of the rank that failed first, if the summary is the last thing in a log
    /// and no signal ended that rank}
    static Optional<Integer> in(String tail) {
        int from = tail.lastIndexOf(ROOT_CAUSE);
        Matcher code = CODE.matcher(tail);
        if (from < 0 || !tail.stripTrailing().endsWith("=====") || !code.find(from)) {
            return Optional.empty();
        }
        return Optional.of(Integer.parseInt(code.group(1)))
                .filter(one -> one > 0 && one <= MAX_CODE);
    }
}
