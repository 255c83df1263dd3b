package io.stoker.kubernetes.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.kubernetes.object.Binding;
import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Needs;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.Taint;
import io.stoker.kubernetes.object.Traits;
import io.stoker.model.JobState;
import io.stoker.model.command.Command;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Pods leave and join their gangs, and the jobs last.
class GroupScenariosTest {

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void aReplacementJoinsTheRunningJob(Binding binding) {
        var s = new Scenario(binding, "a1", "a2");
        var group = s.podGroup(2);
        s.pods("g0 g1", 8, group);
        s.pods("x", 8);
        s.end("g0", Pod.Phase.FAILED);
        s.trial.restartLeader();
        s.pass(6);
        s.pods("g2", 8, group);
        s.pass(60);
        assertThat(s.running()).containsExactly("g1", "g2");
        assertThat(s.jobOf("g2")).isEqualTo(1);
        s.end("g1", Pod.Phase.SUCCEEDED);
        assertThat(s.running()).containsExactly("g2", "x");
        s.end("g2", Pod.Phase.SUCCEEDED);
        assertThat(s.job(1).state()).isEqualTo(JobState.COMPLETED);
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void aGangThatStaysBelowItsMinimumRestartsAsTheSameJob(Binding binding) {
        var s = new Scenario(binding, "a1");
        var group =
                s.podGroup(2)
                        .andThen(pod -> pod.annotations = Map.of(Traits.ON_FAILURE, "replace"));
        s.pods("g0 g1", 4, group);
        s.delete("g0");
        s.pass(20);
        assertThat(s.running()).containsExactly("g1");
        s.pass(15);
        assertThat(s.running()).isEmpty();
        s.pods("g2 g3", 2, group);
        assertThat(s.jobOf("g3")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void podsAboveTheMinimumKeepTheGangRunningWhenANodeIsDeleted(Binding binding) {
        var s = new Scenario(binding, "a1", "a2", "a3");
        s.pods("g0 g1 g2", 8, s.podGroup(2));
        String node = s.pod("g0").node();
        s.trial.nodes.remove(node);
        s.trial.leader.watch(to -> to.node(node, null));
        s.pass(90);
        assertThat(s.running()).containsExactly("g1", "g2");
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void aFurtherPodDoesNotRunOnAloneWhenItsGangIsPreempted(Binding binding) {
        var s = new Scenario(binding, "a1", "a2");
        var group = s.podGroup(2);
        s.pods("g0 g1", 4, group.andThen(pod -> pod.selector = List.of("host=a1")));
        s.pods("g2", 8, group);
        s.pods(
                "x",
                8,
                pod -> {
                    pod.priority = 9;
                    pod.selector = List.of("host=a1");
                });
        s.pods("g3 g4", 8, group);
        s.pass(60);
        assertThat(s.running()).containsExactly("x");
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void aFurtherPodThatFitsNowhereDoesNotHoldBackTheMinimum(Binding binding) {
        var s = new Scenario(binding, "a1");
        var group = s.podGroup(2);
        s.pods("g0", 16, group);
        s.pods("g1 g2", 1, group);
        assertThat(s.running()).containsExactly("g1", "g2");
        assertThat(s.reason("g0")).contains("1 with too little nvidia.com/gpu");
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void indexesThatTakeTurnsAreIndependent(Binding binding) {
        var s = new Scenario(binding, "a1");
        var job = s.indexedJob(2, true);
        s.pods("j0 j1", 4, job);
        s.end("j0", Pod.Phase.FAILED);
        s.pass(60);
        s.pods("j2", 4, job);
        assertThat(s.running()).containsExactly("j1", "j2");
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void anIndexedJobRestartsWholeAndKeepsItsTurn(Binding binding) {
        var s = new Scenario(binding, "a1", "a2");
        var job = s.indexedJob(2, false);
        s.pods("j0 j1", 8, job);

        s.delete("j0");
        s.pods("x", 8);
        s.pass(5);
        assertThat(s.running()).isEmpty();
        s.pods("j2 j3", 8, job);
        assertThat(s.running()).containsExactly("j2", "j3");
        assertThat(s.jobOf("j2")).isEqualTo(1);
        s.end("j2", Pod.Phase.FAILED);
        assertThat(s.job(1).state()).isEqualTo(JobState.FAILED);
        assertThat(s.running()).containsExactly("x");
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void aPreemptedGangKeepsItsJobAndPreemptsNobodyWithoutPods(Binding binding) {
        var s = new Scenario(binding, "a1", "a2");
        var job = s.indexedJob(2, false).andThen(pod -> pod.priority = 5);
        s.pods("low", 8, pod -> pod.selector = List.of("host=a2"));
        s.pods("j0 j1", 4, job);
        s.pods(
                "x",
                8,
                pod -> {
                    pod.priority = 9;
                    pod.selector = List.of("host=a1");
                });
        s.pass(100);
        assertThat(s.running()).containsExactly("low", "x");
        s.pods("j2 j3", 4, job);
        s.pass(10);
        assertThat(s.jobOf("j2")).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void aHoldAndAPriorityOutlastNewTaintsPodsAndLeaders(Binding binding) {
        var s = new Scenario(binding, "a1");
        var group = s.podGroup(2);
        s.pods("g0 g1", 8, group);
        s.send(new Command.HoldJob(s.trial.now, 1, "ops"));
        s.send(new Command.SetPriority(s.trial.now, 1, 700, "ops"));
        s.node("b1", 8, new Taint("team", "b", "NoSchedule"));
        s.delete("g0 g1");
        s.trial.restartLeader();
        s.pods("g2 g3", 4, group);
        s.pass(90);
        assertThat(s.running()).isEmpty();
        assertThat(s.trial.askingForNodes).doesNotContain("g2", "g3");
        s.send(new Command.ReleaseJob(s.trial.now, 1, "ops"));
        s.pass(25);
        assertThat(s.jobOf("g2")).isEqualTo(1);
        assertThat(s.job(1).spec().priority()).isEqualTo(700);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPodsGracePeriodEndsAtAForcedCancelOrTheQueuesMaximum(boolean force) {
        var s = new Scenario(Binding.DIRECT, "a1");
        s.trial.graceMillis = 86_400_000;
        var rules =
                new QueueAdmission(
                        List.of(),
                        OptionalInt.empty(),
                        0,
                        0,
                        0,
                        0,
                        0,
                        120_000,
                        "",
                        OptionalInt.empty());
        s.send(
                new Command.PutQueue(
                        s.trial.now,
                        new QueueSpec("q", false).toBuilder().admission(rules).build(),
                        "ops"));
        s.pods("p0", 8, pod -> pod.queue = "q");
        s.send(new Command.CancelJob(s.trial.now, 1, "ops", ""));
        s.pass(100);
        assertThat(s.job(1).holds()).isTrue();

        if (force) {
            s.send(new Command.ForceCancelJob(s.trial.now, 1, "ops", ""));
        }
        s.pass(force ? 3 : 23);
        assertThat(s.trial.api.pods()).isEmpty();
        assertThat(s.job(1).holds()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void cancellingSuspendsTheOwnerAndIsNoDisruption(Binding binding) {
        var s = new Scenario(binding, "a1");
        var job = s.indexedJob(2, true);
        s.pods("j0 j1 j2", 1, job);
        s.send(new Command.CancelJob(s.trial.now, 1, "ops", ""));
        s.pass(5);
        assertThat(s.running()).isEmpty();
        assertThat(s.trial.calls).filteredOn(Call.Suspend.class::isInstance).hasSize(1);
        assertThat(s.trial.calls)
                .noneMatch(call -> call instanceof Call.Delete(_, String why, _) && !why.isEmpty());
        s.pods("j3 j4 j5", 1, job);
        s.pass(120);
        assertThat(s.running()).isEmpty();
        assertThat(s.reason("j3")).contains("Held");
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void aFirstPodIsBoundBeforeItsFollowersExist(Binding binding) {
        var s = new Scenario(binding, "a1");
        var job = s.indexedJob(3, false);
        s.pods(
                "j0",
                1,
                job.andThen(pod ->
                        pod.member =
                                new Needs.Member(
                                        "job/j", 0, "Job j in ml", Needs.OnFailure.RESTART, true)));
        s.pods("j1", 1, job);
        s.pass(60);
        assertThat(s.running()).containsExactly("j0");
        s.pods("j2", 1, job);
        s.pass(20);
        assertThat(s.running()).containsExactly("j0", "j1", "j2");
    }

    @ParameterizedTest
    @EnumSource(names = {"DIRECT", "EXTENDER"})
    void eachRoleHasItsOwnNodes(Binding binding) {
        var s = new Scenario(binding);
        var taint = new Taint("gpu", "yes", "NoSchedule");
        s.node("a1", 8, taint);
        var group = s.podGroup(2);
        s.pods("launcher", 0, group);
        s.pods("worker", 8, group.andThen(pod -> pod.tolerations = List.of(taint)));
        assertThat(s.running()).isEmpty();
        assertThat(s.reason("worker"))
                .contains("nodes for launcher: 1 with the taint gpu=yes:NoSchedule");
        s.node("c1", 0);
        s.pass(10);
        assertThat(s.pod("launcher").node()).isEqualTo("c1");
        assertThat(s.jobOf("worker")).isEqualTo(1);
    }

    @Test
    void aJobThatIsScaledDownKeepsItsOtherPods() {
        var s = new Scenario(Binding.EXTENDER, "a1");
        s.pods("j0 j1 j2", 1, s.indexedJob(3, false));
        s.indexedJob(2, false);
        s.delete("j2");
        s.pass(60);
        assertThat(s.running()).containsExactly("j0", "j1");
    }

    @Test
    void aPodWithoutItsAnnotationsStaysInItsJob() {
        var s = new Scenario(Binding.DIRECT, "a1");
        s.pods("x", 1);
        s.trial.api.put(s.pod("x").boundTo("a1", Optional.empty()));
        s.pass(5);
        assertThat(s.job(1).state()).isEqualTo(JobState.RUNNING);
    }
}
