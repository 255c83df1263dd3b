package io.stoker.simulator.whatif;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.CheckpointRules;
import io.stoker.model.CheckpointRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.simulator.failure.FailureProfile;
import io.stoker.simulator.fleet.FleetModel;
import io.stoker.simulator.physics.Physics;
import io.stoker.simulator.physics.StartUp;
import io.stoker.simulator.physics.Tariff;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// How machines behave while a cluster is run ahead, and what they cost.
///
/// @param fleet what is assumed about every node; under [FleetModel#IDEAL] no machine needs to be
///   simulated, and a course takes the least time
/// @param checkpoint how all jobs save their work; empty for what each of them says
/// @param tariff what GPU time costs
@RecordBuilder
public record Surroundings(FleetModel fleet, Optional<CheckpointRules> checkpoint, Tariff tariff) {

    /// Nothing ever fails, everything takes the time that it states, prices are assumed.
    public static final Surroundings IDEAL =
            new Surroundings(FleetModel.IDEAL, Optional.empty(), Tariff.USUAL);

    /// {@return whether machines are worth simulating}
    boolean ideal() {
        return fleet.equals(FleetModel.IDEAL);
    }

    /// {@return a job as it is here; going on from a checkpoint costs what it says itself, or what
    /// that costs all}
    JobSpec saving(JobSpec job) {
        if (checkpoint.isEmpty()) {
            return job;
        }
        CheckpointRules all = checkpoint.get();
        long restartMillis = Math.max(all.restartMillis(), job.checkpoint().restartMillis());
        return job.withCheckpoint(
                CheckpointRulesBuilder.builder(all).restartMillis(restartMillis).build());
    }

    Surroundings withPrice(String type, long microDollars) {
        return new Surroundings(fleet, checkpoint, tariff.with(type, microDollars));
    }

    Surroundings withCheckpoint(CheckpointRules value) {
        return SurroundingsBuilder.builder(this).checkpoint(Optional.of(value)).build();
    }

    /// {@return the same with other failures}
    public Surroundings withFailures(FailureProfile failures) {
        return SurroundingsBuilder.builder(this).fleet(fleet.withFailures(failures)).build();
    }

    /// {@return what is assumed about machines, for people}
    public String words() {
        List<String> words = new ArrayList<>();
        Physics physics = fleet.physics();
        boolean starts = fleet.startupMillis() > 0 || !physics.startUp().equals(StartUp.NONE);
        words.add(starts ? "workers take time to start" : "workers start at once");
        words.add(
                fleet.failures().active()
                        ? "nodes fail and are mended as in the profile %s, also those that are away"
                                .formatted(fleet.failures().name())
                        : "nodes do not fail, those that are away stay away");
        physics.speed().ifPresent(_ -> words.add("gangs run as fast as their place allows"));
        physics.saving().ifPresent(_ -> words.add("checkpoints take time"));
        physics.heat().ifPresent(_ -> words.add("warm GPUs run slower"));
        checkpoint.ifPresent(rules ->
                words.add(
                        rules.everyMillis() > 0
                                ? "all jobs save their work every %d s"
                                        .formatted(rules.everyMillis() / 1_000)
                                : "all jobs save their work when they are told to stop"));
        return String.join(", ", words);
    }
}
