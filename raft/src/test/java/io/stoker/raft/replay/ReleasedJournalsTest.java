package io.stoker.raft.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/// A journal holds commands, so opening it decides them again, by the rules of their feature level.
/// The releases' own builds recorded these journals and the states that they lead to.
class ReleasedJournalsTest {
    private static final String ONLY_WITH_HARDWARE_CHANGES =
            "a replay gets here only with LIVE_HARDWARE_CHANGES, so the feature is on";

    private static final String ONLY_AT_THE_UPGRADE = "no released journal raises the level to 18";

    /// The branches whose old rule cannot change a replay's result, and why.
    private static final Map<String, String> WITHOUT_EFFECT =
            Map.ofEntries(
                    Map.entry(
                            "QueueChecks.binding NESTED_LIMITS",
                            "it chooses the queue that a refusal names"),
                    Map.entry(
                            "AllowedNodes.tooFew REASON_CODES", "it chooses between two refusals"),
                    Map.entry(
                            "HardwareChanges.accepted LIVE_LABEL_CHANGES",
                            ONLY_WITH_HARDWARE_CHANGES),
                    Map.entry(
                            "HardwareChanges.accepted LIVE_TOPOLOGY_CHANGES",
                            ONLY_WITH_HARDWARE_CHANGES),
                    Map.entry("HardwareChanges.atLevel GPU_VARIANTS", ONLY_WITH_HARDWARE_CHANGES),
                    Map.entry(
                            "HardwareChanges.atLevel HARDWARE_PLACEMENT",
                            ONLY_WITH_HARDWARE_CHANGES),
                    Map.entry("InputLocations.of INPUT_NODES", "only the planner asks it"),
                    Map.entry("InputLocations.of SEALED_RESULTS", "only the planner asks it"),
                    Map.entry(
                            "ResultDecisions.files SEALED_RESULTS",
                            "no earlier release reports files"),
                    Map.entry("ResultEvolver.levelRises SEALED_RESULTS", ONLY_AT_THE_UPGRADE),
                    Map.entry("ResultEvolver.levelRises SEALED_RESULTS'", ONLY_AT_THE_UPGRADE),
                    Map.entry(
                            "Ledger.release BACKDATED_EXITS",
                            "only that feature releases in the past"),
                    Map.entry(
                            "RuleContext.uses JOB_ACCOUNTS",
                            "no earlier release marks a node as one that cannot separate users"),
                    Map.entry("ShellTextMigration.levelRises STRICT_SHELL", ONLY_AT_THE_UPGRADE),
                    Map.entry("ShellTextMigration.levelRises STRICT_SHELL'", ONLY_AT_THE_UPGRADE));

    @Test
    void eachJournalReplaysToTheStateThatItsReleaseReached() throws Exception {
        assertThat(RecordedJournal.all())
                .isNotEmpty()
                .allSatisfy(
                        journal -> assertThat(journal.difference()).as(journal.name()).isEmpty());
    }

    @Test
    void withoutAnyOneOldRuleSomeJournalEndsInAnotherState() throws Exception {
        Callable<?> removal =
                new BranchLoader()
                        .loadClass(OldRuleRemoval.class.getName())
                        .asSubclass(Callable.class)
                        .getConstructor()
                        .newInstance();
        Set<?> noticed = (Set<?>) removal.call();

        assertThat(Branches.replayed())
                .filteredOn(branch -> !noticed.contains(branch))
                .as("branches that need a journal: see tests/system/package/record-journals.sh")
                .containsExactlyInAnyOrderElementsOf(WITHOUT_EFFECT.keySet());
    }
}
