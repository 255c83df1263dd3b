package io.stoker.server.history;

import io.stoker.control.Brain;
import io.stoker.control.BrainConfig;
import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobSpecBuilder;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.command.UseCommand;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Rate;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.worker.Order;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// The journal of a real brain under seeded work: gangs, arrays, elastic jobs, failures,
/// cancellations and changes of prices.
final class SeededJournal {

    /// Two days before the clocks in Berlin go back, and a week before a month ends.
    static final long START = Instant.parse("2026-10-23T20:00:00Z").toEpochMilli();

    static final List<String> USERS = List.of("ada", "o'brien", "=1+1");
    static final List<String> QUEUES = List.of("default", "lab", "lab/nlp", "lab_2");

    private final List<Command> commands = new ArrayList<>();
    private final Queue<Command> proposed = new ArrayDeque<>();
    private final List<Order.StartWorker> running = new ArrayList<>();
    private final Brain brain = new Brain(BrainConfig.DEFAULT, new ClusterState());
    private final SplittableRandom random;
    private long now = START;

    private SeededJournal(long seed) {
        random = new SplittableRandom(seed);
    }

    static List<Command> of(long seed, int steps) {
        SeededJournal journal = new SeededJournal(seed);
        journal.run(steps);
        return journal.commands;
    }

    private void run(int steps) {
        brain.step(now, new Input.Lead(1, false), this::carryOut);
        QUEUES.forEach(name ->
                proposed.add(new Command.PutQueue(now, new QueueSpec(name, false), "root")));
        for (int node = 0; node < 4; node++) {
            proposed.add(
                    new Command.RegisterNode(
                            now,
                            NodeSpec.simulated("n" + node, 8, node < 2 ? "H100" : "A100"),
                            "boot",
                            List.of()));
        }
        for (String name : List.of(Rate.gpu("*"), Rate.ENERGY, Rate.CARBON)) {
            price(name);
        }
        for (int step = 0; step < steps; step++) {
            settle();
            now += random.nextLong(1, 3_000_000);
            act();
        }
        settle();
        brain.state()
                .jobs()
                .forEach(job -> proposed.add(new Command.CancelJob(now, job.id(), "root", "")));
        settle();
    }

    private void act() {
        int draw = random.nextInt(20);
        if (draw < 6) {
            JobSpecBuilder job =
                    JobSpec.builder("job-" + random.nextInt(9))
                            .realm(Realm.SIMULATED)
                            .user(USERS.get(random.nextInt(USERS.size())))
                            .queue(QUEUES.get(random.nextInt(QUEUES.size())))
                            .labels(new TreeMap<>(Map.of("team", draw % 2 == 0 ? "nlp" : "NLP_%")))
                            .workers(draw == 0 ? 2 : 1)
                            .worker(WorkerRequest.gpus(1 + random.nextInt(4)));
            JobSpec spec =
                    (draw == 1 ? job.array(Optional.of(ArrayRules.parse("0-2"))) : job).build();
            proposed.add(new Command.SubmitJob(now, spec, Optional.empty()));
        } else if (draw == 6) {
            proposed.add(
                    new Command.CancelJob(
                            now, 1 + random.nextLong(brain.state().nextJobId()), "root", ""));
        } else if (draw == 7) {
            price(Rate.gpu("H100"));
        } else if (!running.isEmpty()) {
            Order.StartWorker one = running.remove(random.nextInt(running.size()));
            var use = new MeasuredUse(now - START, (now - START) / 3, 1 + draw);
            proposed.add(
                    new UseCommand.RecordUse(
                            now,
                            one.allocation().nodeId(),
                            List.of(
                                    new WorkerTotal(
                                            one.jobId(),
                                            one.epoch(),
                                            one.allocation().rank(),
                                            use))));
            proposed.add(
                    new Command.ReportWorkerExited(
                            now,
                            one.jobId(),
                            one.epoch(),
                            one.allocation().rank(),
                            WorkerExit.ofCode(draw < 11 ? 1 : 0)));
        }
    }

    private void price(String name) {
        Curve curve =
                new Curve(
                        0, Curve.HOUR_MILLIS, random.nextDouble(5), random.nextDouble(5), 1.0 / 3);
        proposed.add(
                new PriceCommand.SetRate(
                        now, name, new Rate.Period(now, Optional.of(curve)), "root"));
    }

    private void settle() {
        brain.state()
                .nodes()
                .forEach(node ->
                        brain.step(
                                now,
                                new Input.Heartbeat(
                                        brain.state().nodeId(node.spec().name()).orElseThrow()),
                                this::carryOut));
        do {
            while (!proposed.isEmpty()) {
                commands.add(proposed.remove());
                brain.step(
                        now,
                        new Input.Committed(commands.size(), commands.getLast(), 0),
                        this::carryOut);
            }
            now += 100;
            brain.step(now, new Input.Wake(), this::carryOut);
        } while (!proposed.isEmpty());
    }

    private void carryOut(Effect effect) {
        if (effect instanceof Effect.Propose propose) {
            proposed.add(propose.command());
        } else if (effect instanceof Effect.Send(Order.StartWorker start)) {
            running.add(start);
            proposed.add(
                    new Command.ReportWorkerStarted(
                            now + 50, start.jobId(), start.epoch(), start.allocation().rank()));
        } else if (effect instanceof Effect.Send(Order.StopWorker stop)) {
            running.removeIf(
                    one -> one.epoch() == stop.epoch() && one.allocation().rank() == stop.rank());
            proposed.add(
                    new Command.ReportWorkerExited(
                            now + 70,
                            stop.jobId(),
                            stop.epoch(),
                            stop.rank(),
                            new WorkerExit(143, stop.cause(), "nul \0 stays out")));
        }
    }
}
