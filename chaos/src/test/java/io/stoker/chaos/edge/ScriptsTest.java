package io.stoker.chaos.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.chaos.CommandKinds;
import io.stoker.chaos.Trial;
import io.stoker.chaos.Verdict;
import io.stoker.chaos.World;
import io.stoker.chaos.feature.FeatureTrial;
import io.stoker.chaos.script.ScriptDraw;
import io.stoker.control.Brain;
import io.stoker.control.BrainConfig;
import io.stoker.control.Effect;
import io.stoker.control.failing.FailingNodeLoop;
import io.stoker.control.state.ClusterState;
import io.stoker.testing.Large;
import io.stoker.testing.Seeded;
import io.stoker.testing.SeededRange;
import io.stoker.testing.Seeds;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptsTest {

    private static final int SEEDS = 150;

    /// Only the fault trials have real agents, which make the commands about leases.
    private static final int FAULT_SEEDS = 10;

    private static final String CLUSTER = "cluster: {nodes: 1, gpus: 4}";

    private static final List<String> RISK =
            List.of(
                    CLUSTER,
                    "health: act",
                    "#> 1 finding node-00000 40000",
                    "#> 1 submit exposed workload: {executor: compute, duration_ms: 36000000}; gpus: 1; checkpoint: {signal: USR1, resumes: true}");

    /// It computes for minutes.
    @Seeded
    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void trialsUseEveryCommandAndEveryLoopWithoutAViolation() {
        Set<String> unusedCommands = CommandKinds.known();
        Set<String> idleLoops =
                new TreeSet<>(new Brain(BrainConfig.DEFAULT, new ClusterState()).loopNames());
        FeatureTrial.Trace callers =
                (_, effect) -> {
                    if (!idleLoops.isEmpty()
                            && (effect instanceof Effect.Propose
                                    || effect instanceof Effect.Send)) {
                        StackWalker.getInstance()
                                .forEach(frame -> idleLoops.remove(frame.getClassName()));
                    }
                };
        List<String> violations = new ArrayList<>();

        for (long seed = Seeds.of(1); seed <= Seeds.of(Seeds.count(SEEDS)); seed++) {
            Verdict verdict = Scripts.run(ScriptDraw.of(seed), callers);
            verdict =
                    seed <= Seeds.of(Seeds.count(FAULT_SEEDS))
                            ? verdict.and(World.run(Trial.of(seed)))
                            : verdict;
            unusedCommands.removeAll(verdict.commands());
            verdict.violation()
                    .map(("stoker chaos --seed " + seed + ": ")::concat)
                    .ifPresent(violations::add);
        }

        // Few drawn trials leave a job undisturbed for as long as failure risk takes to act.
        Scripts.run(RISK, callers).violation().ifPresent(violations::add);
        assertThat(violations).isEmpty();
        // It watches real jobs only; its command AvoidNode shows that it acts in the fault trials.
        idleLoops.remove(FailingNodeLoop.class.getName());
        if (Seeds.areFixed()) {
            assertThat(unusedCommands)
                    .as("commands that never took effect; add a step to ScriptDraw")
                    .isEmpty();
            assertThat(idleLoops).as("loops that never proposed or ordered anything").isEmpty();
        }
    }

    @Large
    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void furtherSeedsHaveNoViolation() {
        for (long seed = SEEDS + 1; seed <= 450; seed++) {
            assertThat(run(ScriptDraw.of(seed)).violation())
                    .as("stoker chaos --seed %d", seed)
                    .isEmpty();
        }
    }

    static List<Path> regressions() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/regressions"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("regressions")
    @Slow
    void aScriptThatOnceFailedPasses(Path file) throws IOException {
        assertThat(run(Files.readAllLines(file)).violation()).isEmpty();
    }

    @Test
    void failureRiskAsksALongJobToSave() {
        Verdict verdict = run(RISK);

        assertThat(verdict.violation()).isEmpty();
        assertThat(verdict.commands()).contains("AskCheckpoint");
    }

    @SeededRange(last = 8)
    void aSeedAlwaysRunsTheSameWay(long seed) {
        assertThat(run(ScriptDraw.of(seed))).isEqualTo(run(ScriptDraw.of(seed)));
    }

    @Test
    void anUpgradeRaisesTheLevelWhileStepsGoOn() {
        String change = "#> 20 set QUEUE default 1 weight=2";

        assertThat(run(List.of(CLUSTER, change, "#> 30 upgrade-from 17")).commands())
                .contains("RaiseFeatureLevel", "ChangeSettings");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#> 18 access u1 5", "#> 20 access u1 5"})
    void aRevokedTokenLeavesNoKey(String step) {
        Verdict verdict = run(List.of(CLUSTER, step));

        assertThat(verdict.violation()).isEmpty();
        assertThat(verdict.commands())
                .contains("RevokeToken", "LinkIssuerUser", "UnlinkIssuerUser");
    }

    @Test
    void shrinkingDropsLinesAndKeysThatDoNotMatter() {
        String endless = "#> 5 submit b workload: {executor: compute, forever: 1}";
        List<String> script =
                List.of(
                        CLUSTER,
                        "backfill: easy",
                        "#> 1 submit a run: x",
                        endless + "; gpus: 2; priority: 7");

        assertThat(Scripts.shrink(script, run(script))).containsExactly(CLUSTER, endless);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "#> soon failover",
                "#> 1 dance a",
                "#> 1 hold a",
                "#> 1 upgrade-from 3",
                "#> 1 submit a gpus: many",
                "#> 1 policy fifo best-fit off off off true",
                "reservations: [{name: r, duration: 1h, nodes: [nobody]}]"
            })
    void aBadStepOrRefusedSetUpFailsTheTrial(String line) {
        assertThat(run(List.of(CLUSTER, line)).kind()).isEqualTo(Verdict.INVALID);
    }

    private static Verdict run(List<String> script) {
        return Scripts.run(script, FeatureTrial.Trace.NONE);
    }
}
