package io.stoker.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.level.FeatureLevel;
import io.stoker.testing.Large;
import io.stoker.testing.SeededRange;
import io.stoker.testing.Slow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WorldTest {

    /// `ScriptsTest` runs the first ten.
    @SeededRange(first = 11, last = 20)
    void keepsItsPromisesWhateverGoesWrong(long seed) {
        assertThat(World.run(Trial.of(seed)).violation())
                .as("stoker chaos --seed %d", seed)
                .isEmpty();
    }

    /// The leader is frozen while an agent stops, and then reads that agent's buffered heartbeats.
    @Test
    void aGangKeepsTheWorkerOfAnAgentThatStoppedDuringAPauseOfTheLeader() {
        assertThat(World.run(Trial.of(1793537740)).violation()).isEmpty();
    }

    /// A rank exits in answer to a drain at level 17, where that is a success, and the others end
    /// at level 18.
    @Test
    void anExitKeepsTheMeaningOfTheLevelAtWhichItWasReported() {
        assertThat(World.run(Trial.of(687)).violation()).isEmpty();
    }

    @Large
    @Test
    void furtherSeedsHaveNoViolation() {
        LongStream.rangeClosed(21, 200).forEach(this::keepsItsPromisesWhateverGoesWrong);
    }

    @Test
    @Slow
    void oneSeedHasOneCourse() {
        Verdict once = World.run(Trial.of(7));

        assertThat(World.run(Trial.of(7))).isEqualTo(once);
        assertThat(World.run(Trial.of(8)).digest()).isNotEqualTo(once.digest());
    }

    @Test
    void workersEndInTimeWhenTheirAgentFreezesJustBeforeItWouldKillThem() {
        List<Happening> some =
                new ArrayList<>(
                        Collections.nCopies(
                                6, new Happening(22_600, Happening.Kind.SUBMIT, 0, 0, 0)));
        some.add(new Happening(23_000, Happening.Kind.CUT_OFF, 0, 0, 20_000));
        some.add(new Happening(30_201, Happening.Kind.AGENT_FROZEN, 2, 0, 5_000));
        some.add(new Happening(30_201, Happening.Kind.AGENT_FROZEN, 1, 0, 5_000));
        some.add(new Happening(40_000, Happening.Kind.READ, 0, 0, 0));

        // This seed has a slow clock, and a long worker that only KILL ends.
        assertThat(World.run(new Trial(437, 1, 3, some)).violation()).isEmpty();
    }

    @Test
    void aTrialThatBreaksIsShrunkToWhatBreaksIt() {
        Trial whole = Trial.of(7);
        List<Happening> some = new ArrayList<>(whole.happenings().subList(0, 30));
        var impossible =
                new Happening(some.get(20).at(), Happening.Kind.POWER_CUT, whole.nodes(), 0, 1);
        some.add(20, impossible);
        Trial broken = whole.with(some);

        assertThat(Shrinking.of(broken, World.run(broken)).happenings())
                .containsExactly(impossible);
    }

    @Test
    @Slow
    void runsJobsBeforeAndAfterAnUpgrade() {
        List<String> events = new ArrayList<>();
        Pattern wanted = Pattern.compile("GangPlaced|FeatureLevelRaised\\S+");
        Verdict verdict =
                World.run(
                        Trial.of(11),
                        line ->
                                wanted.matcher(line)
                                        .results()
                                        .forEach(one -> events.add(one.group())));

        assertThat(verdict.violation()).isEmpty();
        String raised = "FeatureLevelRaised[level=%d]";
        assertThat(events)
                .containsSubsequence(
                        raised.formatted(FeatureLevel.OLDEST_SERVED),
                        "GangPlaced",
                        raised.formatted(FeatureLevel.NEWEST),
                        "GangPlaced");
    }
}
