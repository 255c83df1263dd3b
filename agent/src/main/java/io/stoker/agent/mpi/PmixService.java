package io.stoker.agent.mpi;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// PMIx for a worker's ranks. libpmix speaks to them, and calls back here for all that involves
/// other nodes.
final class PmixService implements RankService {
    /// The methods behind the entries of `pmix_server_module_t`, by position.
    private static final Map<Integer, String> UPCALLS =
            Map.of(
                    0,
                    "connected",
                    1,
                    "finalized",
                    2,
                    "aborted",
                    3,
                    "fence",
                    4,
                    "fetch",
                    19,
                    "control");

    /// More than any version has.
    private static final int MODULE_ENTRIES = 64;

    private static final MemorySegment NULL = MemorySegment.NULL;

    private record Callback(MemorySegment function, MemorySegment argument) {}

    private final Libpmix library;
    private final MpiStep step;
    private final String namespace;
    private final Consumer<Message> coordinator;
    private final Path folder;
    private final int uid;
    private final int gid;
    private final Map<BitSet, Queue<Callback>> fences = new ConcurrentHashMap<>();
    private final Map<Integer, Queue<Callback>> fetches = new ConcurrentHashMap<>();

    /// Memory that the library has not released yet, by address.
    private final Map<Long, MemorySegment> lent = new ConcurrentHashMap<>();

    private final MemorySegment onFetched = Libpmix.upcall(this, "fetched");
    private final MemorySegment onReleased = Libpmix.upcall(this, "released");
    private final ForeignConnections otherUsers = new ForeignConnections();
    private int port;

    /// @param key part of the namespace. The library believes the user id that a client claims, so
    ///   this is what keeps other users out.
    /// @param folder for the files of the library and of the ranks
    PmixService(
            Libpmix library, MpiStep step, String key, Path folder, Consumer<Message> coordinator)
            throws IOException {
        this.library = library;
        this.step = step;
        this.folder = folder;
        this.namespace = "stoker." + step.name() + "." + key;
        this.coordinator = coordinator;
        this.uid = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        this.gid = (int) Files.getAttribute(Path.of("/proc/self"), "unix:gid");
        MemorySegment module = Arena.global().allocate(ValueLayout.ADDRESS, MODULE_ENTRIES);
        UPCALLS.forEach((index, name) ->
                module.setAtIndex(ValueLayout.ADDRESS, index, Libpmix.upcall(this, name)));
        Map<String, Object> server =
                Map.of(
                        "pmix.srvr.tmpdir",
                        folder,
                        "pmix.sys.tmpdir",
                        folder,
                        "pmix.hname",
                        host(step.node()));
        library.call("PMIx_server_init", module, library.infos(server), (long) server.size());
        Map<String, Object> job = job();
        library.call(
                "PMIx_server_register_nspace",
                Libpmix.proc(namespace, 0),
                step.ranksOn(step.node()).cardinality(),
                library.infos(job),
                (long) job.size(),
                NULL,
                NULL);
    }

    /// Workers on one machine have a server each, and the library tells servers apart by name.
    private String host(int node) {
        String name = step.hosts().get(node);
        return step.hosts().indexOf(name) == node ? name : "worker" + node + "-" + name;
    }

    private Map<String, Object> job() throws IOException {
        List<Integer> nodes = IntStream.range(0, step.hosts().size()).boxed().toList();
        List<String> ranks =
                nodes.stream()
                        .map(node -> MpiStep.commas(step.ranksOn(node).stream().boxed()))
                        .toList();
        Map<String, Object> job = new LinkedHashMap<>();
        job.put("pmix.jobid", step.name());
        Stream.of("univ", "job", "max", "app")
                .forEach(scope -> job.put("pmix." + scope + ".size", step.size()));
        job.put("pmix.job.napps", 1);
        job.put("pmix.appnum", 0);
        job.put("pmix.tmpdir", folder);
        job.put("pmix.nsdir", Files.createDirectory(folder.resolve("job")));
        job.put("pmix.tdir.rmclean", true);
        job.put("pmix.local.size", step.ranksOn(step.node()).cardinality());
        job.put("pmix.lpeers", ranks.get(step.node()));
        job.put("pmix.nmap", nodes.stream().map(this::host).collect(Collectors.joining(",")));
        job.put("pmix.pmap", String.join(";", ranks));
        return job;
    }

    @Override
    public Map<String, String> variables(int rank) {
        MemorySegment proc = Libpmix.proc(namespace, rank);
        boolean root = step.seenAsRoot();
        library.call(
                "PMIx_server_register_client",
                proc,
                root ? 0 : uid,
                root ? 0 : gid,
                NULL,
                NULL,
                NULL);
        MemorySegment result = Arena.ofAuto().allocate(ValueLayout.ADDRESS);
        library.call("PMIx_server_setup_fork", proc, result);
        MemorySegment list = result.get(ValueLayout.ADDRESS, 0).reinterpret(Integer.MAX_VALUE);
        Map<String, String> variables = new TreeMap<>();
        for (int i = 0; list.getAtIndex(ValueLayout.ADDRESS, i).address() != 0; i++) {
            String[] pair = Libpmix.text(list.getAtIndex(ValueLayout.ADDRESS, i)).split("=", 2);
            variables.put(pair[0], pair[1]);
        }
        if (Collections.frequency(step.hosts(), step.hosts().get(step.node())) > 1) {
            // Open MPI 4 names shared memory by machine and local rank, which two workers would
            // share.
            variables.put("OMPI_MCA_btl_vader_backing_directory", folder.toString());
        }
        port =
                Integer.parseInt(
                        variables.getOrDefault("PMIX_SERVER_URI4", "0").replaceAll(".*:", ""));
        return variables;
    }

    int connected(MemorySegment proc) {
        return report(Message.Kind.INITIALIZED, proc, 0, "");
    }

    int finalized(MemorySegment proc) {
        return report(Message.Kind.FINALIZED, proc, 0, "");
    }

    int aborted(MemorySegment proc, MemorySegment object, int code, MemorySegment text) {
        return report(Message.Kind.ABORTED, proc, code, Libpmix.text(text));
    }

    private int report(Message.Kind kind, MemorySegment proc, int code, String text) {
        coordinator.accept(Message.of(kind, Libpmix.rank(namespace, proc, 0), code, text));
        return Libpmix.DONE;
    }

    /// Only with this entry does the library delete the shared memory of ranks that were killed.
    int control(MemorySegment proc) {
        return Libpmix.NOT_SUPPORTED;
    }

    int fence(
            MemorySegment procs,
            long count,
            MemorySegment infos,
            long infoCount,
            MemorySegment data,
            long length,
            MemorySegment callback,
            MemorySegment argument) {
        BitSet members = new BitSet();
        for (long i = 0; i < count; i++) {
            int rank = Libpmix.rank(namespace, procs, i);
            if (rank == Libpmix.RANK_WILDCARD) {
                members.or(step.allRanks());
            } else if (rank >= 0 && rank < step.size()) {
                members.set(rank);
            } else {
                return Libpmix.NOT_FOUND;
            }
        }
        waiting(fences, members).add(new Callback(callback, argument));
        coordinator.accept(Message.fence(Message.WHOLE_NODE, members, Libpmix.bytes(data, length)));
        return Libpmix.SUCCESS;
    }

    int fetch(
            MemorySegment proc,
            MemorySegment infos,
            long infoCount,
            MemorySegment callback,
            MemorySegment argument) {
        int rank = Libpmix.rank(namespace, proc, 0);
        if (rank < 0 || rank >= step.size()) {
            return Libpmix.NOT_FOUND;
        }
        waiting(fetches, rank).add(new Callback(callback, argument));
        coordinator.accept(Message.of(Message.Kind.FETCH, rank, step.node(), ""));
        return Libpmix.SUCCESS;
    }

    /// @param request the rank in the upper half, the node that asked in the lower
    int fetched(int status, MemorySegment data, long length, long request) {
        byte[] bytes = Libpmix.bytes(data, status == Libpmix.SUCCESS ? length : 0);
        coordinator.accept(
                new Message(
                        Message.Kind.FETCHED,
                        (int) (request >> Integer.SIZE),
                        (int) request,
                        new BitSet(),
                        bytes));
        return Libpmix.SUCCESS;
    }

    int released(MemorySegment data) {
        lent.remove(data.address());
        return Libpmix.SUCCESS;
    }

    private static <K> Queue<Callback> waiting(Map<K, Queue<Callback>> all, K key) {
        return all.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>());
    }

    @Override
    public void receive(Message message) {
        byte[] data = message.data();
        switch (message.kind()) {
            case FENCE -> answer(waiting(fences, message.members()).poll(), Libpmix.SUCCESS, data);
            case FETCHED ->
                    answer(
                            waiting(fetches, message.rank()).poll(),
                            data.length > 0 ? Libpmix.SUCCESS : Libpmix.NOT_FOUND,
                            data);
            case FETCH ->
                    library.call(
                            "PMIx_server_dmodex_request",
                            Libpmix.proc(namespace, message.rank()),
                            onFetched,
                            (long) message.rank() << Integer.SIZE | message.number());
            default -> {}
        }
    }

    private void answer(@Nullable Callback callback, int status, byte[] bytes) {
        if (callback != null) {
            MemorySegment data =
                    bytes.length == 0
                            ? NULL
                            : Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, bytes);
            lent.put(data.address(), data);
            library.invoke(
                    callback.function(),
                    status,
                    data,
                    (long) bytes.length,
                    callback.argument(),
                    onReleased,
                    data);
        }
    }

    /// The library serves nobody while it waits for the first bytes of a new connection.
    @Override
    public void tick() {
        int bothDirections = 2;
        for (int descriptor : otherUsers.to(port, uid)) {
            library.invoke(
                    Linker.nativeLinker().defaultLookup().findOrThrow("shutdown"),
                    descriptor,
                    bothDirections);
        }
    }

    @Override
    public void close() {
        library.status("PMIx_server_finalize");
    }
}
