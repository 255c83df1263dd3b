package io.stoker.gateway.engine;

import io.netty.channel.ConnectTimeoutException;
import io.stoker.api.service.RoutingTable;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/// Which replicas of one service have which model: by their revision's `route.models`, and by their
/// engine's own list. Belongs to the event loop.
public final class ModelCatalog {
    private static final long PERIOD_MILLIS = 5_000;

    /// A program without a list is asked ever more rarely.
    private static final long MAX_PERIOD_MILLIS = 300_000;

    /// An engine that pauses is not yet one without a list.
    private static final int MAX_TIMEOUTS = 3;

    private static final class Replica {
        final EngineClient engine;
        final int revision;
        List<String> declared = List.of();
        ModelList list = ModelList.NONE;
        Set<String> served = Set.of();
        Future<?> reading = Future.succeededFuture();
        boolean asked;
        boolean hasList;
        int timeouts;

        /// Whether its revision has `route.adapters`, so that its other names are aliases.
        boolean namesAdapters;

        Replica(EngineClient engine, int revision) {
            this.engine = engine;
            this.revision = revision;
        }
    }

    private final String service;
    private final BiConsumer<Long, Runnable> timer;
    private final Runnable changed;
    private final Map<Long, Replica> replicas = new HashMap<>();
    private final Set<String> declared = new HashSet<>();
    private final Set<String> served = new HashSet<>();

    /// Kept while no replica runs, so that these names start one.
    private final Set<String> discovered = new HashSet<>();

    /// Declared names that are in `route.adapters`, or that an engine has listed as adapters. The
    /// base model never answers for them.
    private final Set<String> adapters = new HashSet<>();

    /// The adapters that engines listed last, also those unloaded since.
    private final LinkedHashSet<String> seenAdapters = new LinkedHashSet<>();

    private boolean loadsAdapters;
    private boolean discovers;

    /// @param timer runs a task after so many milliseconds
    /// @param changed called when an engine's list has changed
    public ModelCatalog(String service, BiConsumer<Long, Runnable> timer, Runnable changed) {
        this.service = service;
        this.timer = timer;
        this.changed = changed;
    }

    /// @param engines the ready replicas, by epoch
    public void update(
            RoutingTable.Entry entry, Map<Long, EngineClient> engines, boolean discover) {
        if (discover != discovers) {
            replicas.clear();
            discovered.clear();
        }
        discovers = discover;
        loadsAdapters = Boolean.TRUE.equals(entry.loadsAdapters());
        replicas.entrySet()
                .removeIf(one -> !one.getValue().engine.equals(engines.get(one.getKey())));
        declared.clear();
        declared.add(service);
        declared.addAll(entry.rules().models());
        for (RoutingTable.Target target : entry.targets()) {
            if (engines.get(target.epoch()) instanceof EngineClient engine) {
                Replica replica =
                        replicas.computeIfAbsent(target.epoch(), _ -> added(target, engine));
                replica.declared =
                        Objects.requireNonNullElse(target.models(), entry.rules().models());
                declared.addAll(replica.declared);
                replica.namesAdapters = target.adapters() != null && !target.adapters().isEmpty();
                adapters.addAll(Objects.requireNonNullElse(target.adapters(), List.of()));
            }
        }
        index();
    }

    private Replica added(RoutingTable.Target target, EngineClient engine) {
        Replica replica = new Replica(engine, Objects.requireNonNullElse(target.revision(), 1));
        replica.asked = !discovers;
        if (discovers) {
            poll(target.epoch(), replica, 0);
        }
        return replica;
    }

    private void poll(long epoch, Replica replica, long delayMillis) {
        timer.accept(
                delayMillis,
                () -> {
                    if (replicas.get(epoch) == replica) {
                        read(replica)
                                .onComplete(_ ->
                                        poll(
                                                epoch,
                                                replica,
                                                replica.hasList
                                                        ? PERIOD_MILLIS
                                                        : Math.clamp(
                                                                2 * delayMillis,
                                                                1_000,
                                                                MAX_PERIOD_MILLIS)));
                    }
                });
    }

    /// A failure keeps the last list.
    private Future<?> read(Replica replica) {
        if (replica.reading.isComplete()) {
            replica.reading =
                    replica.engine
                            .get("/v1/models", ModelList.MAX_BYTES)
                            .map(ModelList::parse)
                            .recover(failure ->
                                    isTimeout(failure) && ++replica.timeouts < MAX_TIMEOUTS
                                            ? Future.failedFuture(failure)
                                            : Future.succeededFuture(Optional.empty()))
                            .onSuccess(answer -> {
                                ModelList list = answer.orElse(replica.list);
                                replica.hasList |= answer.isPresent();
                                if (!replica.asked || !list.equals(replica.list)) {
                                    replica.asked = true;
                                    replica.list = list;
                                    rememberAdapters(list);
                                    index();
                                    changed.run();
                                }
                            });
        }
        return replica.reading;
    }

    private static boolean isTimeout(Throwable failure) {
        return failure instanceof TimeoutException || failure instanceof ConnectTimeoutException;
    }

    private void rememberAdapters(ModelList list) {
        list.names().stream().filter(list::hasAdapter).forEach(seenAdapters::addLast);
        while (seenAdapters.size() > 2 * ModelList.MAX_NAMES) {
            seenAdapters.removeFirst();
        }
    }

    /// Reads the lists now, of the engines that may have one.
    public List<Future<?>> refresh() {
        return replicas.values().stream()
                .filter(one -> one.hasList || !one.asked)
                .<Future<?>>map(this::read)
                .toList();
    }

    private void index() {
        Map<Integer, Set<String>> byRevision = new HashMap<>();
        replicas.values()
                .forEach(one ->
                        byRevision
                                .computeIfAbsent(one.revision, _ -> new HashSet<>())
                                .addAll(one.list.names()));
        if (replicas.values().stream().anyMatch(one -> one.asked)) {
            discovered.clear();
            byRevision.values().forEach(discovered::addAll);
        }
        served.clear();
        adapters.retainAll(declared);
        for (Replica replica : replicas.values()) {
            replica.served = new HashSet<>(replica.list.names());
            replica.served.add(service);
            for (String name : replica.declared) {
                if (replica.list.hasAdapter(name)) {
                    adapters.add(name);
                }
                // An adapter may be loaded in only some replicas of a revision.
                if (!replica.hasList
                        || !byRevision.getOrDefault(replica.revision, Set.of()).contains(name)) {
                    replica.served.add(name);
                }
            }
            served.addAll(replica.served);
        }
    }

    /// {@return the service's name and the `route.models` of its revisions}
    public Set<String> declared() {
        return declared;
    }

    /// {@return the names that its engines list}
    public Set<String> discovered() {
        return discovered;
    }

    public boolean knows(String model) {
        return declared.contains(model) || discovered.contains(model);
    }

    /// {@return whether a ready replica has a known name, or a request for it starts the first one}
    public boolean offers(String model) {
        return replicas.isEmpty()
                || served.contains(model)
                        && (discovered.contains(model)
                                || replicas.values().stream()
                                        .noneMatch(one -> mayBeAdapter(one, model)));
    }

    /// A name in `route.models` that the engine does not list is an alias of the base model, unless
    /// the service uses adapters and does not say which they are.
    private boolean mayBeAdapter(Replica replica, String model) {
        if (replica.list.names().contains(model) || model.equals(service)) {
            return replica.list.hasAdapter(model);
        }
        if (!replica.declared.contains(model)) {
            return adapters.contains(model) || seenAdapters.contains(model);
        }
        return adapters.contains(model)
                || replica.hasList
                        && !replica.namesAdapters
                        && (loadsAdapters || !adapters.isEmpty());
    }

    /// SGLang answers with the base model unless an adapter is named as `BASE:NAME`.
    public boolean isSglangAdapter(long epoch, String model) {
        return replicas.get(epoch) instanceof Replica replica
                && !replica.list.prefix().isEmpty()
                && mayBeAdapter(replica, model);
    }

    /// {@return `NAME` for SGLang's `BASE:NAME`, and any other name unchanged}
    public String shortName(String model) {
        return replicas.values().stream()
                .map(one -> one.list)
                .filter(list -> list.hasAdapter(model) && model.startsWith(list.prefix()))
                .map(list -> model.substring(list.prefix().length()))
                .findFirst()
                .orElse(model);
    }

    /// {@return the smallest context length among the replicas that have the model}
    public OptionalLong maxModelLength(String model) {
        return replicas.values().stream()
                .filter(one -> one.served.contains(model))
                .mapToLong(one -> one.list.length(model))
                .filter(length -> length > 0)
                .min();
    }

    /// {@return whether a replica is ready, and its list has not been read yet}
    public boolean isUnread(long epoch) {
        return replicas.get(epoch) instanceof Replica replica && !replica.asked;
    }

    public boolean serves(long epoch, String model) {
        return replicas.get(epoch) instanceof Replica replica
                && replica.asked
                && replica.served.contains(model);
    }

    /// {@return the engine's own name for a declared one that it does not list}
    ///
    /// @param refused whether the engine has refused the name. Until then it may be a model that
    ///   the engine loads on demand
    public String engineName(long epoch, String model, boolean refused) {
        Replica replica = replicas.get(epoch);
        if (replica != null && isSglangAdapter(epoch, model)) {
            return model.startsWith(replica.list.prefix()) ? model : replica.list.prefix() + model;
        }
        if (replica == null
                || replica.list.bases().isEmpty()
                || replica.list.names().contains(model)) {
            return model;
        }
        ModelList list = replica.list;
        boolean alias =
                model.equals(service)
                        ? refused || list.single()
                        : refused
                                && list.single()
                                && replica.declared.contains(model)
                                && !mayBeAdapter(replica, model);
        return alias
                ? replica.declared.stream()
                        .filter(list.bases()::contains)
                        .findFirst()
                        .orElse(list.bases().getFirst())
                : model;
    }
}
