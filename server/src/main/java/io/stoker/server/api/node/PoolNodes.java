package io.stoker.server.api.node;

import io.stoker.model.command.PoolCommand;
import io.stoker.model.pool.Pool;
import io.stoker.server.http.Asking;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Lets operators name the nodes of a pool before these have ever joined.
public final class PoolNodes {
    private PoolNodes() {}

    /// Gives a number to each of these names that belongs to a pool and has none.
    public static void assignNumbers(Asking asking, List<String> names) {
        Views views = asking.controller().views();
        Set<String> unknown = withoutNumbers(views, names);
        for (Pool pool : views.pools()) {
            List<String> own = pool.spec().nodeNames().stream().filter(unknown::contains).toList();
            if (!own.isEmpty()) {
                asking.ask(at -> new PoolCommand.NumberPoolNodes(at, pool.name(), own));
            }
        }
    }

    public static Set<String> withoutNumbers(Views views, List<String> names) {
        var unknown = new TreeSet<>(names);
        unknown.removeIf(name -> views.nodeByName(name).isPresent());
        views.suspendedNodes().forEach(node -> unknown.remove(node.spec().name()));
        return unknown;
    }
}
