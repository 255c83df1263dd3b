package io.stoker.control.settings;

import io.stoker.control.state.ClusterState;
import io.stoker.model.access.AccessToken;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.RequiredFeature;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.key.KeySettings;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.Service;
import java.util.TreeMap;

/// What a [ChangeSettings] means in one state.
public sealed interface MergedSettings {
    /// The command that stores the whole resource.
    record Whole(Command command) implements MergedSettings {}

    record Refused(Rejection why) implements MergedSettings {}

    static MergedSettings of(ClusterState state, ChangeSettings change) {
        MergedSettings merged = merge(state, change);
        if (merged instanceof Whole(Command command)
                && !RequiredFeature.of(command).isOn(state.featureLevel())) {
            ClusterFeature needed = RequiredFeature.of(command);
            return new Refused(
                    new Rejection.FeatureOff(
                            needed.description(), needed.level(), state.featureLevel()));
        }
        return merged;
    }

    private static MergedSettings merge(ClusterState state, ChangeSettings change) {
        try {
            return switch (change.kind()) {
                case QUEUE -> new QueueMerge(state, change).merge();
                case POLICY -> policy(state.policy(), change);
                case POOL -> pool(state, change);
                case KEY -> key(state, change);
                case SERVICE -> service(state, change);
                case GENERATOR -> generator(state.generator(), change);
            };
        } catch (IllegalArgumentException invalid) {
            return new Refused(
                    new Rejection.InvalidSetting(String.valueOf(invalid.getMessage()), false));
        }
    }

    private static MergedSettings policy(PolicySpec known, ChangeSettings c) {
        var values = new TreeMap<>(c.values());
        // A client may send back the mode that it read, which must not set an unset one.
        values.remove("health", known.healthMode());
        PolicySpec wanted = PolicySettings.TABLE.with(known, values);
        return wanted.equals(known)
                ? unchanged()
                : new Whole(new Command.SetPolicy(c.at(), wanted, c.by()));
    }

    private static MergedSettings pool(ClusterState state, ChangeSettings c) {
        Pool pool = c.create() ? null : state.pools().get(c.name());
        if (pool == null && !c.create()) {
            return new Refused(new Rejection.UnknownPool(c.name()));
        }
        PoolSpec wanted =
                PoolSettings.merge(
                        pool == null ? PoolSettings.initial(c.name()) : pool.spec(), c.values());
        if (PoolSettings.lacksGpus(wanted, c.values())) {
            return new Refused(
                    new Rejection.InvalidSetting("gpus: " + PoolSettings.GPUS_NEEDED, true));
        }
        return new Whole(new PoolCommand.PutPool(c.at(), wanted, c.create(), c.by()));
    }

    private static MergedSettings key(ClusterState state, ChangeSettings c) {
        if (!(state.tokens().get(c.name()) instanceof AccessToken key)) {
            return new Refused(new Rejection.UnknownToken(c.name()));
        }
        return new Whole(
                new Command.ChangeKey(
                        c.at(), c.name(), KeySettings.merge(key.scope(), c.values()), c.by()));
    }

    private static MergedSettings service(ClusterState state, ChangeSettings c) {
        if (!(state.services().get(c.name()) instanceof Service service)) {
            return new Refused(new Rejection.UnknownService(c.name()));
        }
        ScalingRules known = service.spec().scaling();
        int min = (int) c.number("min", known.min());
        int max = (int) c.number("max", known.max());
        ScalingRules wanted = known.withBounds(min, max);
        return new Whole(
                new ServiceCommand.ScaleService(
                        c.at(), c.name(), wanted.min(), wanted.max(), c.by()));
    }

    private static MergedSettings generator(GeneratorSpec known, ChangeSettings c) {
        long rate = c.number("rate", known.milliJobsPerMinute());
        var wanted =
                new GeneratorSpec(
                        (int) (rate == 0 ? c.number("rateIfPaused", 0) : rate),
                        c.number("seed", known.seed()));
        return wanted.equals(known)
                ? unchanged()
                : new Whole(new Command.SetGenerator(c.at(), wanted, c.by()));
    }

    private static MergedSettings unchanged() {
        return new Refused(new Rejection.NothingToDo("the settings have these values"));
    }
}
