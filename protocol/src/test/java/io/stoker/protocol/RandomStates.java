package io.stoker.protocol;

import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.access.UserId;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.array.Places;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.Rate;
import io.stoker.model.cost.RateImage;
import io.stoker.model.health.Reliability;
import io.stoker.model.image.AccessImage;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobAge;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.Roster;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.UsageImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.node.NodeLease;
import io.stoker.model.node.NodeState;
import io.stoker.model.plan.Promise;
import io.stoker.model.reason.LegacyCodes;
import io.stoker.model.reason.MoveCause;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.search.AssumedTrial;
import io.stoker.model.search.SearchProgress;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.WorkerState;
import java.util.List;
import java.util.stream.Stream;

/// Random images of a cluster's whole state, edges included, from a seed.
final class RandomStates extends RandomCluster {

    RandomStates(long seed) {
        super(seed);
    }

    StateImage state() {
        return new StateImage(
                number(),
                number(),
                number(),
                number(),
                whole(),
                number(),
                list(20, this::jobImage),
                list(5, this::nodeImage),
                list(3, this::queue),
                list(
                        4,
                        () ->
                                new FaultImage(
                                        number(),
                                        whole(),
                                        fault(),
                                        number(),
                                        draws.happens(0.5),
                                        number())),
                list(4, () -> new StateImage.KeyImage(key(), number(), number())),
                list(9_000, this::number),
                policy(),
                generator(),
                list(
                        3,
                        () ->
                                new ScheduleImage(
                                        schedule(),
                                        number(),
                                        number(),
                                        list(3, () -> new ScheduleImage.Run(number(), number())),
                                        "root")),
                list(3, this::usage),
                list(3, this::powerBudget),
                gpuTime(),
                list(
                        3,
                        () ->
                                new ReservationImage(
                                        reservation(),
                                        number(),
                                        draws.happens(0.5),
                                        list(4, this::whole))),
                new Reliability(number(), number(), number()),
                new AccessImage(list(3, this::accessToken), maybe(this::signingKey)),
                FeatureLevel.NEWEST,
                list(
                        3,
                        () ->
                                draws.happens(0.3)
                                        ? (draws.happens(0.5)
                                                ? (draws.happens(0.5)
                                                        ? (draws.happens(0.5)
                                                                ? ServiceExamples.service(job())
                                                                        .withScaledDownBy("root")
                                                                : draws.happens(0.5)
                                                                        ? ServiceExamples.HISTORY
                                                                        : ServiceExamples.HELD)
                                                        : (draws.happens(0.5)
                                                                        ? PoolExamples.RESOURCES
                                                                        : NodeExamples.RESOURCES)
                                                                .get(draws.below(4)))
                                                : draws.happens(0.5)
                                                        ? new RateImage(
                                                                new Rate(
                                                                        text(1, 9),
                                                                        list(3, this::period)))
                                                        : draws.happens(0.5)
                                                                ? new UserId(text(1, 9), whole())
                                                                : new IssuerUser(
                                                                        "ada",
                                                                        "https://a",
                                                                        "" + number()))
                                        : new NodeLease(
                                                whole(),
                                                number(),
                                                text(0, 30),
                                                list(7, this::whole),
                                                number(),
                                                text(0, 9))));
    }

    private JobImage jobImage() {
        return new JobImage(
                number(),
                job(),
                one(JobState.values()),
                text(0, 9),
                number(),
                number(),
                number(),
                whole(),
                whole(),
                list(3, this::attempt),
                list(3, this::whole),
                number(),
                number(),
                maybe(() -> one(Cause.values())),
                whole(),
                text(0, 40),
                gpuTime(),
                number(),
                list(3, this::allocation),
                maybe(this::arrayImage),
                maybe(this::promise),
                checkpoints(),
                number(),
                draws.happens(0.5)
                        ? Cost.ZERO
                        : new Cost(number(), number(), number(), number(), number(), number()),
                LegacyCodes.cancel(one(JobState.values()) == JobState.CANCELLED, text(0, 40)),
                0,
                MeasuredUse.NONE,
                JobAge.NONE);
    }

    private Checkpoints checkpoints() {
        return draws.happens(0.5)
                ? Checkpoints.NONE
                : new Checkpoints(
                        maybe(() ->
                                new Checkpoints.Saved(
                                        number(),
                                        whole(),
                                        number(),
                                        number(),
                                        text(0, 30),
                                        number(),
                                        number())),
                        maybe(() ->
                                new Checkpoints.Partial(
                                        number(),
                                        number(),
                                        text(0, 30),
                                        whole(),
                                        Places.ofWords(number(), number()),
                                        number(),
                                        number())),
                        list(
                                3,
                                () ->
                                        new Checkpoints.Heard(
                                                number(),
                                                whole(),
                                                number(),
                                                number(),
                                                one(SaveReason.values()),
                                                checkpointReport())),
                        maybe(() ->
                                new Checkpoints.Asked(
                                        number(),
                                        number(),
                                        number(),
                                        one(SaveReason.values()),
                                        text(0, 9))),
                        0);
    }

    private ArrayImage arrayImage() {
        return new ArrayImage(
                Places.ofWords(draws.nextBits(), draws.nextBits()),
                Places.ofWords(draws.nextBits()),
                Places.NONE,
                Stream.generate(this::whole).limit(JobState.values().length).toList(),
                whole(),
                whole(),
                number(),
                gpuTime(),
                draws.happens(0.5)
                        ? SearchProgress.NONE
                        : new SearchProgress(
                                list(
                                        3,
                                        () ->
                                                new SearchProgress.Trial(
                                                        whole(),
                                                        AssumedTrial.report(
                                                                number(), 1 + draws.below(3)),
                                                        draws.happens(0.5))),
                                draws.below(3) - 1));
    }

    private Promise promise() {
        return new Promise(number(), number(), draws.happens(0.5), list(3, this::allocation));
    }

    private AttemptImage attempt() {
        return new AttemptImage(
                whole(),
                number(),
                list(4, this::worker),
                number(),
                number(),
                number(),
                maybe(() -> one(Cause.values())),
                text(0, 40),
                number(),
                number(),
                maybe(this::roster).orElse(Roster.NONE),
                0);
    }

    private Roster roster() {
        return new Roster(
                list(3, () -> new Roster.Joiner(whole(), whole(), whole(), number())),
                list(2, () -> replacement(0)),
                list(2, () -> replacement(number() | 1)),
                list(2, () -> new Roster.Wait(number(), number())),
                whole() % 2 == 0);
    }

    private Replacement replacement(long closedAt) {
        return new Replacement(
                whole(),
                whole(),
                new WorkerExit(whole(), one(Cause.values()), text(0, 40), whole() % 2 == 0, false),
                whole(),
                number(),
                whole(),
                closedAt,
                number(),
                one(MoveCause.values()));
    }

    private WorkerImage worker() {
        return new WorkerImage(
                allocation(),
                one(WorkerState.values()),
                draws.happens(0.5),
                number(),
                number(),
                maybe(this::exit),
                number(),
                number(),
                number(),
                MeasuredUse.NONE,
                0);
    }

    private NodeImage nodeImage() {
        return new NodeImage(
                whole(),
                node(),
                one(NodeState.values()),
                number(),
                text(0, 30),
                draws.happens(0.5),
                text(0, 30),
                text(0, 20),
                draws.nextBits(),
                list(8, this::whole),
                whole(),
                number(),
                whole(),
                number(),
                drainSource(),
                0);
    }

    private UsageImage usage() {
        return new UsageImage(
                text(1, 20),
                number(),
                Stream.generate(this::number).limit(UsageImage.AVERAGES).toList(),
                number(),
                number(),
                List.of(
                        new UsageImage.OfUser(
                                text(1, 20),
                                Realm.SIMULATED,
                                number(),
                                number(),
                                number(),
                                number())),
                List.of(new UsageImage.Spender(text(1, 20), number(), number())));
    }

    private GpuTime gpuTime() {
        return new GpuTime(number(), number(), number(), number(), number());
    }
}
