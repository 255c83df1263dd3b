package io.stoker.simulator.plan;

import java.util.List;
import java.util.SortedMap;

/// The recorded cluster, as far as a plan's goals are about waits.
///
/// @param recorded the real value of each such goal's measure
/// @param findings sentences on what the record and other rules say about the goals
public record Today(int nodes, SortedMap<String, Double> recorded, List<String> findings) {}
