package io.stoker.simulator.edge.checkpoint;

import com.esotericsoftware.kryo.io.Output;
import io.stoker.scheduler.state.Policies;
import io.stoker.simulator.shell.Scenario;
import io.stoker.simulator.shell.SimulatedCluster;
import io.stoker.simulator.workload.Arrivals;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/// What a run has from its experiment, and from the program: its world, the jobs that come, the
/// placements there are. Whoever resumes it has read the same experiment, so none of it is written.
public final class Givens {

    private final List<Object> objects;
    private final long fingerprint;

    private Givens(List<Object> objects, long fingerprint) {
        this.objects = objects;
        this.fingerprint = fingerprint;
    }

    /// {@return what a run of this scenario is given}
    ///
    /// @param more objects that belong to the process, such as open files, always in the same order
    public static Givens of(Scenario scenario, List<Object> more) {
        CRC32C sum = new CRC32C();
        OutputStream summed = new CheckedOutputStream(OutputStream.nullOutputStream(), sum);
        List<Object> objects =
                new ObjectGraph(List.of()).write(scenario.world(), new Output(summed));
        Arrivals arrivals = scenario.arrivals();
        objects.add(arrivals);
        int last = arrivals.count() - 1;
        String jobs =
                last < 0
                        ? ""
                        : "%d %d %s %s"
                                .formatted(
                                        last,
                                        arrivals.atMillis(last),
                                        arrivals.spec(0, SimulatedCluster.START_AT),
                                        arrivals.spec(last, SimulatedCluster.START_AT));
        sum.update(jobs.getBytes(StandardCharsets.UTF_8));
        arrivals.foreseen().ifPresent(objects::add);
        Policies.placementNames().forEach(name -> Policies.placement(name).ifPresent(objects::add));
        objects.addAll(more);
        return new Givens(objects, sum.getValue());
    }

    /// {@return a number that tells this scenario from others}
    long fingerprint() {
        return fingerprint;
    }

    /// {@return all objects, in an order that depends on the scenario alone}
    List<Object> objects() {
        return objects;
    }
}
