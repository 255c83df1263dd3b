package io.stoker.simulator.edge.live;

import io.stoker.control.edge.FleetInbox;

/// What a simulated fleet on the wall clock needs of a running controller. Called from the fleet's
/// own thread; none of these may block.
public interface ControllerLink extends FleetInbox {}
