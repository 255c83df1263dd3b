package io.stoker.control.state;

import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Version;
import java.util.Optional;
import java.util.stream.Stream;

/// The named results, by `OWNER/NAME`. Their bytes count for their queues' storage.
public final class NamedResultTable extends ResourceTable<String, NamedResult> {
    private int versions;

    NamedResultTable() {
        super(NamedResult.class, NamedResult.KIND);
    }

    @Override
    String key(String id) {
        return id;
    }

    @Override
    void store(ClusterState state, NamedResult result) {
        named(result.subject().id()).ifPresent(old -> count(state, old, -1));
        super.store(state, result);
        count(state, result, 1);
    }

    private void count(ClusterState state, NamedResult result, int sign) {
        versions += sign * result.shown().size();
        for (Version one : result.versions()) {
            state.scheduling
                    .running()
                    .tenants()
                    .checkpoints(one.from().queue(), sign * one.storedBytes());
        }
    }

    /// Beyond the limit, a name without versions is forgotten.
    void changed(ClusterState state, NamedResult result) {
        store(state, result);
        if (size() > NamedResult.MAX_ALL_VERSIONS) {
            values().stream()
                    .filter(one -> one.versions().isEmpty())
                    .findFirst()
                    .ifPresent(unused -> remove(unused.subject().id()));
        }
    }

    public Optional<NamedResult> named(String id) {
        return Optional.ofNullable(get(id));
    }

    /// {@return the number of all versions that are not deleted}
    public int versionCount() {
        return versions;
    }

    public Stream<Version> versions() {
        return values().stream().flatMap(result -> result.shown().stream());
    }
}
