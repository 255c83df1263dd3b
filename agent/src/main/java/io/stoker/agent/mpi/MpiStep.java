package io.stoker.agent.mpi;

import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What the server of one worker knows of its step.
///
/// @param name the job's number and the step's, with a dot between
/// @param type `pmix`, `pmi2`, or `auto` for both
/// @param hosts name of each worker's node
/// @param nodes for each rank, an index into `hosts`
/// @param node this worker's index
/// @param endsTogether whether any exit code but 0 ends the step
/// @param startSeconds how long ranks wait for each other until the first fence is complete
/// @param fenceSeconds the same after it
/// @param seenAsRoot whether the ranks are root in a user namespace
public record MpiStep(
        String name,
        String type,
        List<String> hosts,
        List<Integer> nodes,
        int node,
        boolean endsTogether,
        int startSeconds,
        int fenceSeconds,
        boolean seenAsRoot) {
    /// The exit code of an Open MPI 5 program that finds no PMIx server: `MPI_ERR_UNKNOWN`.
    public static final int NO_PMIX_CODE = 14;

    /// {@return the text that the server reads}
    public String text() {
        return Stream.of(
                        name,
                        type,
                        String.join(",", hosts),
                        commas(nodes.stream()),
                        node,
                        endsTogether,
                        startSeconds,
                        fenceSeconds,
                        seenAsRoot)
                .map(String::valueOf)
                .collect(Collectors.joining("\n"));
    }

    static MpiStep parse(String text) {
        Iterator<String> lines = text.lines().iterator();
        return new MpiStep(
                lines.next(),
                lines.next(),
                List.of(lines.next().split(",")),
                Stream.of(lines.next().split(",")).map(Integer::valueOf).toList(),
                Integer.parseInt(lines.next()),
                Boolean.parseBoolean(lines.next()),
                Integer.parseInt(lines.next()),
                Integer.parseInt(lines.next()),
                Boolean.parseBoolean(lines.next()));
    }

    static String commas(Stream<Integer> numbers) {
        return numbers.map(String::valueOf).collect(Collectors.joining(","));
    }

    int size() {
        return nodes.size();
    }

    boolean hasRank(int rank) {
        return rank >= 0 && rank < size();
    }

    BitSet allRanks() {
        BitSet ranks = new BitSet();
        ranks.set(0, size());
        return ranks;
    }

    BitSet ranksOn(int index) {
        BitSet ranks = new BitSet();
        IntStream.range(0, size()).filter(rank -> nodes.get(rank) == index).forEach(ranks::set);
        return ranks;
    }

    String describe(int rank) {
        return "rank %d on %s".formatted(rank, hosts.get(nodes.get(rank)));
    }

    /// {@return the first few ranks with their nodes}
    String describe(BitSet ranks) {
        int shown = 16;
        int more = ranks.cardinality() - shown;
        return ranks.stream()
                .limit(shown)
                .mapToObj(this::describe)
                .collect(Collectors.joining(", ", "", more > 0 ? " and " + more + " more" : ""));
    }
}
