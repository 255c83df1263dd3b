package io.stoker.control;

import io.stoker.control.state.StateRestorer;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolStatus.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// A [Theatre] with one pool, `gpu`, and machines that obey its commands.
final class PoolStage {
    static final long BOOT_MILLIS = 40_000;
    static final PoolSpec.Times TIMES = new PoolSpec.Times(60_000, 120_000, 90_000, 30_000);

    Theatre theatre = new Theatre();
    final List<Pool.Call> calls = new ArrayList<>();
    final Set<String> broken = new TreeSet<>();
    String resumeError = "";
    String suspendError = "";
    boolean stops = true;
    Function<String, NodeSpec> machine =
            name -> NodeSpec.simulated(name, 8, "H100").withRealm(Realm.REAL);
    private final TreeMap<String, Long> bootsAt = new TreeMap<>();

    PoolStage(int min, int max, boolean shapeKnown) {
        put(spec("gpu", min, max, shapeKnown), true);
    }

    static PoolSpec spec(String name, int min, int max, boolean shapeKnown) {
        return new PoolSpec(
                name,
                Realm.REAL,
                min,
                max,
                List.of(),
                "up",
                "down",
                shapeKnown ? Optional.of(new PoolSpec.Shape(8, "", 0, 0)) : Optional.empty(),
                TIMES,
                false);
    }

    static JobSpec gang(int workers, int gpus) {
        return JobSpec.named("gang")
                .withWorkload(new Workload.Script("train"))
                .withWorkers(workers)
                .withWorker(WorkerRequest.gpus(gpus))
                .toBuilder()
                .realm(Realm.REAL)
                .build();
    }

    Outcome put(PoolSpec spec, boolean create) {
        return theatre.ask(new PoolCommand.PutPool(theatre.now, spec, create, "root"));
    }

    Pool pool() {
        return theatre.state().pools().get("gpu");
    }

    List<String> nodes(Phase phase) {
        return pool().status().nodes(phase);
    }

    List<List<String>> resumes() {
        return calls.stream().filter(Pool.Call::resume).map(Pool.Call::nodes).toList();
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            theatre.pass(1_000);
            List.copyOf(theatre.state().pools().values())
                    .forEach(pool -> pool.pendingCalls().forEach(this::run));
            for (String name : List.copyOf(bootsAt.keySet())) {
                if (bootsAt.get(name) <= theatre.now) {
                    bootsAt.remove(name);
                    theatre.join(machine.apply(name));
                }
            }
        }
    }

    private void run(Pool.Call call) {
        calls.add(call);
        String error = call.resume() ? resumeError : suspendError;
        theatre.ask(new PoolCommand.ReportPoolCall(theatre.now, call, error, ""));
        for (String name : error.isEmpty() ? call.nodes() : List.<String>of()) {
            if (call.resume() && !broken.contains(name)) {
                bootsAt.put(name, theatre.now + BOOT_MILLIS);
            } else if (!call.resume() && stops) {
                theatre.state()
                        .nodeId(name)
                        .ifPresent(
                                id -> theatre.ask(new Command.LoseNode(theatre.now, id, "silent")));
            }
        }
    }

    void finish(long job) {
        theatre.startAll(job);
        for (int rank = 0; rank < theatre.job(job).spec().workers(); rank++) {
            theatre.exit(job, rank, WorkerExit.SUCCESS);
        }
    }

    void failOver() {
        theatre = new Theatre(StateRestorer.restore(theatre.state().image()), theatre.now);
    }
}
