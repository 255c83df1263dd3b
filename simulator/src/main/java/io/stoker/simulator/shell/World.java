package io.stoker.simulator.shell;

import io.stoker.model.GpuSpec;
import io.stoker.model.NodeSpec;
import io.stoker.model.PolicySpec;
import io.stoker.model.PowerBudget;
import io.stoker.model.QueueSpec;
import io.stoker.model.ReservationSpec;
import io.stoker.model.cost.Rate;
import io.stoker.simulator.fleet.FleetModel;
import io.stoker.simulator.physics.CarbonIntensity;
import io.stoker.simulator.physics.Tariff;
import io.stoker.simulator.pool.SimulatedPool;
import io.stoker.simulator.recorded.Stall;
import io.stoker.simulator.serve.SimulatedService;
import java.util.List;
import java.util.stream.Stream;

/// Everything that decides a run but its jobs. A new model of how the world behaves belongs into
/// [FleetModel] when machines follow it, else here. Start from [#of] and refine with [#toBuilder].
///
/// @param nodes the simulated nodes, in the order in which they join
/// @param fleet what is assumed about them
/// @param policy the scheduler's policies
/// @param queues made before the first job
/// @param powerBudgets set once the nodes are up
/// @param reservations what is kept when; starts count from the begin of the run
/// @param commitDelayMillis how long the journal takes, 0 for no time at all
/// @param horizonMillis when to stop although work is left, 0 for never
/// @param seed seed of every draw
/// @param tariff what GPU time costs
/// @param services inference services, each with its load
/// @param pools those of the nodes that are started and stopped on demand
/// @param stalls times in which the scheduler starts nothing
public record World(
        List<NodeSpec> nodes,
        FleetModel fleet,
        PolicySpec policy,
        List<QueueSpec> queues,
        List<PowerBudget> powerBudgets,
        List<ReservationSpec> reservations,
        long commitDelayMillis,
        long horizonMillis,
        long seed,
        Tariff tariff,
        List<SimulatedService> services,
        List<SimulatedPool> pools,
        List<Stall> stalls) {

    public World {
        pools = List.copyOf(pools);
        stalls = List.copyOf(stalls);
        services = List.copyOf(services);
        nodes = List.copyOf(nodes);
        queues = List.copyOf(queues);
        powerBudgets = List.copyOf(powerBudgets);
        reservations = List.copyOf(reservations);
    }

    /// A world without stalls.
    public World(
            List<NodeSpec> nodes,
            FleetModel fleet,
            PolicySpec policy,
            List<QueueSpec> queues,
            List<PowerBudget> powerBudgets,
            List<ReservationSpec> reservations,
            long commitDelayMillis,
            long horizonMillis,
            long seed,
            Tariff tariff,
            List<SimulatedService> services,
            List<SimulatedPool> pools) {
        this(
                nodes,
                fleet,
                policy,
                queues,
                powerBudgets,
                reservations,
                commitDelayMillis,
                horizonMillis,
                seed,
                tariff,
                services,
                pools,
                List.of());
    }

    /// A world without services and pools.
    public World(
            List<NodeSpec> nodes,
            FleetModel fleet,
            PolicySpec policy,
            List<QueueSpec> queues,
            List<PowerBudget> powerBudgets,
            List<ReservationSpec> reservations,
            long commitDelayMillis,
            long horizonMillis,
            long seed,
            Tariff tariff) {
        this(
                nodes,
                fleet,
                policy,
                queues,
                powerBudgets,
                reservations,
                commitDelayMillis,
                horizonMillis,
                seed,
                tariff,
                List.of(),
                List.of());
    }

    /// {@return the rates that the cluster's decisions need; none unless a queue has
    /// [io.stoker.model.cost.QueueLimits] or the tariff says so}
    public List<Rate> rates() {
        if (!tariff.isJournalled() && queues.stream().noneMatch(queue -> queue.limits().any())) {
            return List.of();
        }
        Stream<String> types =
                nodes.stream().flatMap(node -> node.gpus().stream()).map(GpuSpec::type);
        return Stream.concat(
                        Stream.concat(types, Stream.of(Rate.OTHER_TYPES))
                                .distinct()
                                .map(tariff::rate),
                        fleet.physics().carbon().map(CarbonIntensity::rate).stream())
                .toList();
    }

    /// {@return ideal machines under the default policies, without a horizon, seed 1}
    public static World of(List<NodeSpec> nodes) {
        return new World(
                nodes,
                FleetModel.IDEAL,
                PolicySpec.DEFAULT,
                List.of(),
                List.of(),
                List.of(),
                0,
                0,
                1,
                Tariff.USUAL);
    }

    /// {@return a builder that starts from this one}
    public Builder toBuilder() {
        return new Builder(this);
    }

    /// Collects the parts of a [World]. Mutable, for one thread.
    public static final class Builder {
        private List<NodeSpec> nodes;
        private FleetModel fleet;
        private PolicySpec policy;
        private List<QueueSpec> queues;
        private List<PowerBudget> powerBudgets;
        private List<ReservationSpec> reservations;
        private long commitDelayMillis;
        private long horizonMillis;
        private long seed;
        private Tariff tariff;
        private List<SimulatedService> services;
        private List<SimulatedPool> pools;
        private List<Stall> stalls;

        private Builder(World from) {
            nodes = from.nodes;
            fleet = from.fleet;
            policy = from.policy;
            queues = from.queues;
            powerBudgets = from.powerBudgets;
            reservations = from.reservations;
            commitDelayMillis = from.commitDelayMillis;
            horizonMillis = from.horizonMillis;
            seed = from.seed;
            tariff = from.tariff;
            services = from.services;
            pools = from.pools;
            stalls = from.stalls;
        }

        public Builder nodes(List<NodeSpec> value) {
            nodes = value;
            return this;
        }

        public Builder fleet(FleetModel value) {
            fleet = value;
            return this;
        }

        public Builder policy(PolicySpec value) {
            policy = value;
            return this;
        }

        public Builder queues(List<QueueSpec> value) {
            queues = value;
            return this;
        }

        public Builder powerBudgets(List<PowerBudget> value) {
            powerBudgets = value;
            return this;
        }

        public Builder reservations(List<ReservationSpec> value) {
            reservations = value;
            return this;
        }

        public Builder commitDelayMillis(long value) {
            commitDelayMillis = value;
            return this;
        }

        public Builder horizonMillis(long value) {
            horizonMillis = value;
            return this;
        }

        public Builder seed(long value) {
            seed = value;
            return this;
        }

        public Builder tariff(Tariff value) {
            tariff = value;
            return this;
        }

        public Builder services(List<SimulatedService> value) {
            services = value;
            return this;
        }

        public Builder pools(List<SimulatedPool> value) {
            pools = value;
            return this;
        }

        public Builder stalls(List<Stall> value) {
            stalls = value;
            return this;
        }

        /// {@return the finished value}
        public World build() {
            return new World(
                    nodes,
                    fleet,
                    policy,
                    queues,
                    powerBudgets,
                    reservations,
                    commitDelayMillis,
                    horizonMillis,
                    seed,
                    tariff,
                    services,
                    pools,
                    stalls);
        }
    }
}
