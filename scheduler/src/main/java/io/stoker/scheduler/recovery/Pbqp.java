package io.stoker.scheduler.recovery;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// A partitioned Boolean quadratic problem: each vertex takes one alternative, and the sum of the
/// vertices' and the edges' costs is minimised.
///
/// Vertices of up to two neighbours are folded into their neighbours, which keeps the optimum, so
/// trees and cycles are solved exactly. Where all have more, one vertex is fixed by its local best
/// (Scholz and Eckstein, 2002). Solved once.
final class Pbqp {
    private final List<double[]> costs = new ArrayList<>();

    /// Each edge is held at both ends, with the rows of that end.
    private final List<TreeMap<Integer, double[][]>> edges = new ArrayList<>();

    /// Adds the next vertex. An infinite cost forbids an alternative.
    void vertex(double... cost) {
        costs.add(cost.clone());
        edges.add(new TreeMap<>());
    }

    /// Adds to the cost of `u` taking `i` while `v` takes `j`.
    void add(int u, int i, int v, int j, double cost) {
        matrix(u, v)[i][j] += cost;
        matrix(v, u)[j][i] += cost;
    }

    private double[][] matrix(int u, int v) {
        return edges.get(u)
                .computeIfAbsent(v, _ -> new double[costs.get(u).length][costs.get(v).length]);
    }

    /// {@return the alternative of each vertex}
    int[] solve() {
        int count = costs.size();
        int[] choice = new int[count];
        Arrays.fill(choice, -1);
        var left = new TreeSet<Long>();
        for (int u = 0; u < count; u++) {
            left.add(key(u));
        }
        var removed = new ArrayDeque<Integer>();
        while (!left.isEmpty()) {
            int u = (left.first() >> 32 <= 2 ? left.removeFirst() : left.removeLast()).intValue();
            List<Integer> neighbours = List.copyOf(edges.get(u).keySet());
            neighbours.forEach(v -> left.remove(key(v)));
            if (neighbours.size() > 2) {
                choice[u] = fix(u);
            } else if (neighbours.size() == 2) {
                fold(u, neighbours.getFirst(), neighbours.getLast());
            } else if (neighbours.size() == 1) {
                fold(u, neighbours.getFirst());
            }
            for (int v : neighbours) {
                edges.get(v).remove(u);
                left.add(key(v));
            }
            removed.push(u);
        }
        for (int u : removed) {
            if (choice[u] < 0) {
                double[] total = costs.get(u);
                edges.get(u)
                        .forEach((v, matrix) ->
                                Arrays.setAll(total, i -> total[i] + matrix[i][choice[v]]));
                choice[u] = cheapest(total);
            }
        }
        return choice;
    }

    /// Orders vertices by degree, then by number.
    private long key(int u) {
        return (long) edges.get(u).size() << 32 | u;
    }

    private void fold(int u, int v) {
        double[][] fromV = matrix(v, u);
        for (int j = 0; j < fromV.length; j++) {
            costs.get(v)[j] += minimumSum(costs.get(u), fromV[j]);
        }
    }

    private void fold(int u, int v, int w) {
        double[][] fromV = matrix(v, u);
        double[][] fromW = matrix(w, u);
        double[] own = costs.get(u);
        double[] beside = new double[own.length];
        for (int j = 0; j < fromV.length; j++) {
            double[] row = fromV[j];
            Arrays.setAll(beside, i -> own[i] + row[i]);
            for (int k = 0; k < fromW.length; k++) {
                add(v, j, w, k, minimumSum(beside, fromW[k]));
            }
        }
    }

    private int fix(int u) {
        double[] total = costs.get(u).clone();
        edges.get(u)
                .forEach((v, matrix) ->
                        Arrays.setAll(total, i -> total[i] + minimumSum(matrix[i], costs.get(v))));
        int chosen = cheapest(total);
        edges.get(u)
                .forEach((v, matrix) ->
                        Arrays.setAll(costs.get(v), j -> costs.get(v)[j] + matrix[chosen][j]));
        return chosen;
    }

    private static double minimumSum(double[] one, double[] other) {
        double minimum = Double.POSITIVE_INFINITY;
        for (int i = 0; i < one.length; i++) {
            minimum = Math.min(minimum, one[i] + other[i]);
        }
        return minimum;
    }

    private static int cheapest(double[] cost) {
        int best = 0;
        for (int i = 1; i < cost.length; i++) {
            best = cost[i] < cost[best] ? i : best;
        }
        return best;
    }
}
