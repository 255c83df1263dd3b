package io.stoker.chaos.script;

import io.stoker.model.feature.ReservedNames;
import io.stoker.model.health.FaultKind;
import io.stoker.model.level.FeatureLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Draws a whole script: the experiment, then what users, operators and machines do.
public final class ScriptDraw {

    private static final int SPAN_SECONDS = 3_600;

    /// Large jobs make snapshots slow, so only one seed in so many has them.
    private static final int BULKY_EVERY = 60;

    private final Choices draw;
    private final List<Step> steps = new ArrayList<>();

    private ScriptDraw(long seed) {
        draw = new Choices(seed);
    }

    /// Half of the scripts begin without the default's user shares, lending and probation, because
    /// the scheduler then takes other paths.
    public static List<String> of(long seed) {
        List<String> lines = new ArrayList<>(drawn(seed));
        if (seed % 4 == 0 || seed % 4 == 3) {
            lines.addAll(
                    1, List.of("userShare: false", "lendUnassigned: false", "probation: false"));
        }
        return lines;
    }

    private static List<String> drawn(long seed) {
        if (LargeDraw.is(seed)) {
            return new LargeDraw(seed).lines();
        }
        if (GreedyDraw.is(seed)) {
            return new GreedyDraw(seed).lines();
        }
        var script = new ScriptDraw(seed);
        List<String> lines = new ArrayList<>(List.of("seed: " + seed));
        lines.addAll(new ClusterDraw(script.draw).lines());
        script.setUp();
        script.jobs();
        for (int round = 0; round < 3; round++) {
            script.operations();
        }
        script.risk();
        script.teams();
        script.replacements();
        script.revisions();
        script.pods();
        // Random faults would hit GPUs that the node no longer offers.
        if (lines.stream().noneMatch(line -> line.contains("profile: llama3"))) {
            script.resizes();
        }
        script.steps.addAll(new HardwareDraw(script.draw).steps(lines));
        if (seed % 3 == 1) {
            script.recurringReservation();
        }
        script.forcedCancels();
        if (seed % 4 == 2) {
            script.steps.addAll(new SlurmDraw(script.draw).steps());
        }
        script.wideReplicas();
        if (seed % 10 == 5) {
            script.add(Feature.FAILOVERS, 1, "deferred-drain");
            script.add(Feature.FAILOVERS, 1, "notification");
            script.add(Feature.SERVICES, 1, "pause-gateway chat");
        }
        if (seed % 7 == 4) {
            script.steps.addAll(new SettingDraw(script.draw).steps());
        }
        if (seed % 9 == 7) {
            script.steps.addAll(HardwareDraw.unseparatedUsers());
        }
        if (seed % BULKY_EVERY == 0) {
            script.steps.add(new Step(SPAN_SECONDS / 2, "bulky big held: true; run: x"));
        }
        if (script.draw.firstLevel != FeatureLevel.NEWEST) {
            script.steps.add(
                    new Step(
                            300 + script.draw.below(1_800),
                            "upgrade-from " + script.draw.firstLevel));
        }
        script.rareFeatures(seed);
        script.steps.stream()
                .sorted(Comparator.comparingLong(Step::seconds))
                .map(Step::line)
                .forEach(lines::add);
        return lines;
    }

    private void setUp() {
        if (draw.chance(0.92)) {
            steps.add(new Step(0, "plan-on-demand"));
        }
        add(0, Feature.CAPABILITIES, 1, "pods-only " + draw.fixedNode());
        add(0, Feature.MIG, 1, "mig " + draw.fixedNode() + " 2");
    }

    private void jobs() {
        int at = 1;
        for (int number = 0; number < (draw.busy ? 5 : 20); number++) {
            at += draw.below(draw.busy ? 500 : 150);
            String job = "j" + number;
            String keys = JobDraw.any(draw, number);
            steps.add(new Step(at, "submit " + job + " " + keys));
            // The first job nearly always starts at once, so its hangTimeout can pass.
            if (number == 0 && keys.contains("hangTimeout")) {
                steps.add(new Step(at + 90, "hang " + job));
            }
            int later = at + draw.oneOf(1, 10, 30 + draw.below(300));
            add(
                    later,
                    Feature.JOB_CONTROL,
                    0.25,
                    "cancel " + job,
                    "requeue " + job,
                    "hold " + job + " 400",
                    "priority " + job + " " + draw.oneOf(0, 1_000));
            add(later, Feature.ELASTIC, 0.15, "scale " + job + " " + draw.below(4));
            add(later, Feature.DEPENDENCIES, 0.05, "depend " + job + " j" + draw.below(number + 1));
            add(
                    later,
                    Feature.SELECTORS,
                    0.1,
                    "select " + job + draw.oneOf(" all ", " all ", " trainer ") + draw.selector());
            add(later, Feature.CHECKPOINTS, 0.15, "save " + job);
            add(later, Feature.FAILING_JOBS, 0.2, "hang " + job, "straggle " + job);
            add(
                    later,
                    Feature.RIGHT_SIZING,
                    0.25,
                    "out-of-memory " + job,
                    "measure " + job + " " + draw.oneOf(2, 40, 500));
            add(later, Feature.FAILOVERS, 0.08, "failover");
        }
        // Offers about as much work as the cluster can do.
        for (at = 1;
                draw.busy && at < SPAN_SECONDS;
                at += 1 + draw.below(760 / (draw.nodes * draw.gpus))) {
            steps.add(new Step(at, "submit s" + at + " " + JobDraw.small(draw)));
        }
    }

    /// Drawn last and without a [Feature], so that it changes no other draw of a seed.
    private void teams() {
        if (!draw.chance(0.4)) {
            return;
        }
        List<String> queues = Stream.concat(Stream.of("default"), draw.queues().stream()).toList();
        for (Step step : List.copyOf(steps)) {
            if (step.word(0).equals("submit") && draw.chance(draw.busy ? 0.05 : 0.4)) {
                String job = step.word(1);
                steps.add(
                        new Step(
                                step.seconds() + draw.oneOf(0, 1, 10, 200),
                                draw.oneOf(
                                        "limit " + job + " " + draw.oneOf(0, 2, 15, 90),
                                        "move " + job + " " + draw.oneOf(queues))));
            }
        }
        for (int round = 0; round < 2; round++) {
            steps.add(
                    new Step(
                            1 + draw.below(900),
                            "restrict %s 1500 %s %d %d %d"
                                    .formatted(
                                            draw.oneOf(queues),
                                            draw.oneOf("u1,@team", "u1,u2,u3"),
                                            draw.oneOf(100, 500, 900),
                                            draw.oneOf(0, 20, 120),
                                            draw.oneOf(0, 2, 8))));
            steps.add(
                    new Step(
                            1 + draw.below(1_500),
                            draw.oneOf("disable u1 300", "join-team u2 900", "secret u1 900")));
            steps.add(new Step(steps.getLast().seconds() + 400, "delete-user u1 30"));
        }
    }

    /// Also drawn last: gangs whose workers are replaced, each with something that strikes it.
    private void replacements() {
        int gangs = draw.chance(0.35) ? 3 : 0;
        for (int number = 0; number < gangs; number++) {
            String job = "r" + number;
            int at = 1 + draw.below(1 + 1_000 * number);
            steps.add(new Step(at, "submit " + job + " " + JobDraw.replaced(draw)));
            for (int strike = 0; strike < 3; strike++) {
                steps.add(
                        new Step(
                                at + 10 + draw.below(500),
                                draw.oneOf(
                                        "out-of-memory " + job,
                                        "straggle " + job,
                                        strike == 0 ? "hang " + job : "scale " + job + " 2",
                                        "drain " + draw.anyNode() + " 300",
                                        "break "
                                                + draw.anyNode()
                                                + " "
                                                + draw.oneOf(FaultKind.values())
                                                + " 200")));
            }
        }
    }

    /// Also drawn last: new revisions of the service, and what happens to their replicas.
    private void revisions() {
        if (!draw.uses(Feature.SERVICES, 0.8)) {
            return;
        }
        for (int start : List.of(200, 900, 2_500)) {
            int at = start + draw.below(200);
            steps.add(
                    new Step(
                            at,
                            "upgrade chat %d %d %s"
                                    .formatted(
                                            draw.oneOf(0, 10, 50),
                                            draw.oneOf(0, 8),
                                            draw.oneOf("u1", "u2"))));
            add(
                    at + 1 + draw.below(200),
                    Feature.SERVICES,
                    0.7,
                    "errors chat 30 30",
                    "canary chat 80",
                    "failover");
            add(
                    at + 210 + draw.below(200),
                    Feature.SERVICES,
                    0.8,
                    "errors chat 100 0",
                    "canary chat 100",
                    "canary chat 0");
            for (String verb : List.of("restart", "unready", "eject", "claim-names")) {
                add(at + draw.below(700), Feature.SERVICES, 0.4, verb + " chat");
            }
        }
        if (draw.chance(0.5)) {
            // Early in most trials, while the cluster has room for replicas.
            int at = draw.oneOf(1, 1, 800);
            steps.add(new Step(at, "start-timeout chat 3"));
            steps.add(new Step(at + 40, "start-timeout chat 1800"));
            steps.add(new Step(at + 41, "upgrade chat 0 3 u1"));
            steps.add(new Step(at + 130, "eject chat"));
            steps.add(new Step(at + 500, "unready chat"));
        }
    }

    /// Also drawn last: replicas of two workers that scale by their queue, and lose workers.
    private void wideReplicas() {
        if (draw.uses(Feature.SERVICES, 0.3)) {
            steps.add(new Step(50 + draw.below(100), "widen chat"));
            for (int round = 0; round < 2; round++) {
                add(Feature.SERVICES, 0.7, "exit-worker chat");
                add(
                        Feature.SERVICES,
                        0.7,
                        "break " + draw.fixedNode() + " " + FaultKind.NODE_SILENT + " 500");
            }
        }
    }

    /// Also drawn last: jobs that stand for pods, and what their pods do.
    private void pods() {
        int gangs = draw.chance(0.3) ? 4 : 0;
        for (int number = 0; number < gangs; number++) {
            String job = "p" + number;
            int at = 1 + draw.below(1 + 300 * number);
            steps.add(new Step(at, "submit " + job + " " + JobDraw.pods(draw)));
            for (int change = 0; change < 6; change++) {
                steps.add(new Step(at, "pod-moves " + job + " " + draw.below(3)));
                at += draw.oneOf(0, 1, draw.below(200));
                String stop = change % 2 == 0 ? "pods-wait " : "pods-preempt ";
                steps.add(
                        new Step(
                                at,
                                draw.oneOf(
                                        "reshape " + job + " " + JobDraw.pods(draw),
                                        stop + job + " " + draw.oneOf(1, 300),
                                        "pods-protect " + job + " 300",
                                        "pod-leaves "
                                                + job
                                                + " "
                                                + draw.below(3)
                                                + " "
                                                + draw.below(2),
                                        "hold " + job + " 100")));
            }
        }
    }

    /// A node that is idle at first shrinks; later it grows, or is asked to shrink, while in use.
    private void resizes() {
        if (draw.chance(0.3)) {
            String node = draw.fixedNode();
            steps.add(new Step(0, "kubernetes " + node));
            for (int number = 0; number < 4; number++) {
                steps.add(
                        new Step(
                                draw.below(1 + 500 * number),
                                "resize %s %d %d"
                                        .formatted(
                                                node,
                                                draw.oneOf(30, 300),
                                                draw.oneOf(25, 50, 75))));
            }
        }
    }

    /// Also drawn last: a recurring reservation, its own jobs, and a gang that needs its node too.
    private void recurringReservation() {
        if (!draw.uses(Feature.RESERVATIONS, 0.4)) {
            return;
        }
        steps.add(new Step(1, "reserve " + draw.fixedNode() + " 6000 recurring course"));
        steps.add(
                new Step(
                        1 + draw.below(1_800),
                        "submit wide workload: {executor: compute, duration_ms: 200000}; time: {limit: %dm}; workers: %d; gpus: %d"
                                .formatted(draw.oneOf(4, 15), draw.nodes, draw.gpus)));
        for (int number = 0; number < 3; number++) {
            steps.add(
                    new Step(
                            2 + draw.below(5_000),
                            "submit c%d workload: {executor: compute, duration_ms: 200000}; time: {limit: 4m}; gpus: 1; reservation: course"
                                    .formatted(number)));
        }
    }

    /// Also drawn last: most forced cancels follow a stop that has begun.
    private void forcedCancels() {
        for (Step step : List.copyOf(steps)) {
            boolean stops = List.of("cancel", "requeue").contains(step.word(0));
            if (draw.uses(
                    Feature.JOB_CONTROL, stops ? 0.4 : step.word(0).equals("submit") ? 0.03 : 0)) {
                steps.add(new Step(step.seconds() + (stops ? 1 : 30), "force " + step.word(1)));
            }
        }
    }

    /// Failure risk asks only long jobs to save.
    private void risk() {
        if (draw.uses(Feature.CHECKPOINTS, 0.3)) {
            String node = draw.fixedNode();
            steps.add(new Step(1, "finding " + node + " 4800"));

            steps.add(
                    new Step(
                            1,
                            "submit exposed workload: {executor: compute, duration_ms: 4800000}; gpus: 1; checkpoint: {signal: USR1, resumes: true}; nodeSelector: hostname="
                                    + node));
        }
    }

    private void operations() {
        add(
                Feature.NODE_CONTROL,
                0.8,
                "drain " + draw.anyNode() + " 700",
                "decommission " + draw.anyNode() + " 900 " + draw.chance(0.5),
                "foreign " + draw.fixedNode() + " 600");
        add(
                Feature.FAULTS,
                0.9,
                "break "
                        + draw.anyNode()
                        + " "
                        + draw.oneOf(FaultKind.values())
                        + " "
                        + draw.oneOf(5, 500, 500, 8_000));
        add(
                Feature.MAINTENANCE,
                0.4,
                "maintain " + draw.anyNode() + " 4000 " + draw.oneOf("once", "recurring"));
        add(Feature.RESERVATIONS, 0.1, "unreserve kept");
        add(Feature.POWER, 0.4, "power " + draw.nodes * draw.gpus * draw.oneOf(400, 600) + " 1500");
        add(Feature.PRICES, 0.3, "price " + draw.oneOf(1, 4));
        add(Feature.POOLS, 0.1, "recreate-pool cloud 300");
        add(Feature.QUEUES, 0.3, "pause " + draw.oneOf("a", "b") + " 900");
        add(
                Feature.SERVICES,
                0.5,
                "rollout chat " + draw.oneOf(1, 2) + " " + draw.oneOf("works", "works", "crashes"));
        add(
                Feature.SERVICES,
                0.7,
                "rollback chat",
                "replicas chat " + draw.below(4),
                "out-of-memory chat");
        add(
                Feature.SCHEDULES,
                0.4,
                "schedule timed"
                        + draw.below(2)
                        + " "
                        + JobDraw.small(draw)
                        + "; schedule: {cron: \"*/4 * * * *\", overlap: "
                        + draw.oneOf("skip", "queue")
                        + "}");
        add(Feature.DEPENDENCIES, 0.3, "workflow pipeline " + JobDraw.small(draw));
        add(Feature.FAILOVERS, 0.4, "failover");
        add(Feature.POLICY_CHANGES, 0.4, "policy " + String.join(" ", ClusterDraw.policy(draw)));
        add(
                Feature.ADMINISTRATION,
                0.7,
                "access u1 600",
                "temporary-queue extra 600",
                "generate 2 180",
                "witnesses");
    }

    private void add(Feature feature, double probability, String... alternatives) {
        add(1 + draw.below(SPAN_SECONDS), feature, probability, alternatives);
    }

    private void add(int seconds, Feature feature, double probability, String... alternatives) {
        if (draw.uses(feature, probability)) {
            steps.add(new Step(seconds, draw.oneOf(alternatives)));
        }
    }

    /// Runs jobs of every kind again, if they have ended by then.
    private void reruns() {
        for (Step step : List.copyOf(steps)) {
            String[] words = step.text().split(" ");
            if (words[0].equals("submit") && draw.chance(0.5)) {
                steps.add(new Step(step.seconds() + 200 + draw.below(1_200), "rerun " + words[1]));
            }
        }
    }

    private void rareFeatures(long seed) {
        if (seed % 19 == 7) {
            steps.add(new Step(0, "short-cycles"));
        }
        if (seed % 23 == 8 || seed % 23 == 13) {
            probation();
        }
        if (seed % 13 == 12) {
            reruns();
        }
        if (seed % 11 == 3 || seed % 11 == 6) {
            steps.addAll(new ShareDraw(draw).tiers());
        }
        if (seed % 11 == 6 || seed % 11 == 9) {
            steps.addAll(new ShareDraw(draw).sweep("default"));
        }
        if (seed % 17 == 2 || seed % 17 == 11) {
            steps.addAll(new UseDraw(draw).steps());
        }
        if (seed % 17 == 2 || seed % 17 == 5) {
            reservedLabels();
        }
        if (seed % 47 == 4) {
            givenUpGang();
        }
        operatorFeatures(seed);
    }

    /// Few drawn gangs with a checkpoint use up their retries.
    private void givenUpGang() {
        steps.add(
                new Step(
                        1,
                        "submit spent workload: {executor: compute, duration_ms: 300000}; workers: 2; gpus: 1; checkpoint: {signal: USR1, resumes: true}; retries: {scope: worker, rules: [{cause: outOfMemory, action: fail}]}"));
        steps.add(new Step(150, "out-of-memory spent"));
    }

    private void operatorFeatures(long seed) {
        if (seed % 5 == 1) {
            steps.add(new Step(1, "pause-cycles " + seed % 1_000));
        }
        if (seed % 7 == 5) {
            steps.addAll(new ShareDraw(draw).owner(draw.anyNode() + "," + draw.anyNode()));
        }
        if (seed % 10 == 9) {
            steps.add(new Step(1 + draw.below(900), "set POLICY cluster 9000 lendUnassigned=on"));
        }
        if (seed % 29 == 4) {
            steps.add(new Step(100 + seed % 900, "used-numbers 5000"));
        }
        if (seed % 8 == 5) {
            steps.addAll(new ResultDraw(draw).steps(seed));
        }
        if (seed % 9 == 2) {
            steps.addAll(new SearchDraw(draw).steps());
        }
    }

    private void reservedLabels() {
        String job =
                ReservedNames.all().entrySet().stream()
                        .filter(one -> one.getValue() == ReservedNames.Setter.STOKER)
                        .map(one -> one.getKey() + ": chat")
                        .filter(label -> label.startsWith("stoker"))
                        .collect(
                                Collectors.joining(", ", JobDraw.small(draw) + "; labels: {", "}"));
        for (String step : List.of("submit labelled ", "workflow labelled ")) {
            steps.add(new Step(1 + draw.below(SPAN_SECONDS), step + job));
        }
        add(Feature.SCHEDULES, 1, "schedule labelled " + job + "; schedule: \"*/4 * * * *\"");
    }

    private void probation() {
        int at = 2 + draw.below(900);
        steps.add(new Step(at, "set POLICY cluster 9000 probation=on health=record"));
        steps.add(new Step(at + 1, "repair " + draw.fixedNode()));
        steps.add(new Step(at + 60, "failover"));
        steps.add(
                new Step(
                        at + 90,
                        "submit after-repair workload: {executor: compute, duration_ms: 300000}; gpus: 1; workers: 8"));
    }
}
