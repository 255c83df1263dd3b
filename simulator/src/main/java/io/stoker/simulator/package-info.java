/// The simulated shell: the shipped brain over virtual time, with a made-up fleet under it.
///
/// ```
/// experiment file -> Experiment -> SimulatedCluster ( EventQueue -> Brain <-> SimulatedFleet )
///                                        |
///                                        v events
///                                  RunTally -> Result -> result.json, jobs.csv, timeline.csv
/// ```
///
/// `engine` orders virtual time, `fleet` makes the nodes up, `workload` says who submits what and
/// when, `shell` runs the brain, `report` measures. All of that is core: a run is a pure function
/// of its scenario. Files, threads and clocks are only in the rooms of `edge`: `trace` reads
/// recorded workloads, `experiment` reads what people write and runs it, `checkpoint` keeps a long
/// run on disk, `live` drives the same fleet by the wall clock.
///
/// `whatif` is core too, and stands apart: it asks what becomes of a cluster that is there.
///
/// A long run is saved object by object. So no field that outlives a step may hold a lambda, unless
/// it is `transient` and set again, and constants are compared by value. Methods named `prefetch`
/// change no state.
@NullMarked
package io.stoker.simulator;

import org.jspecify.annotations.NullMarked;
