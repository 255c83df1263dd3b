/// How simulated machines behave beyond starting, running and failing: small models, each of them a
/// class with its source, none of them on unless an experiment says so.
///
/// ```
/// Physics            what an experiment turned on
///   GangSpeed        how a gang's run time depends on where it stands, and on its neighbours
///   SaveCost         what checkpoints cost
///   StartUp          images, and members that find each other
///   Heat             inlet, throttling, ageing
///   PowerCaps        what a power limit costs and saves
///   IdleJobs         jobs that stop using their GPUs
///   CarbonIntensity  what a kilowatt-hour emits
///   LateNodes        nodes that join later
/// Tariff             what a GPU-hour costs
/// ```
///
/// Nothing here knows the fleet that it is used for: numbers in, numbers out.
@NullMarked
package io.stoker.simulator.physics;

import org.jspecify.annotations.NullMarked;
