package io.stoker.gateway;

import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.GatewayUpdate;
import io.stoker.api.service.GatewayUsage;
import io.stoker.api.service.KeyBudgets;
import io.stoker.api.service.RoutingTable;
import java.io.IOException;

/// The controllers, as a gateway sees them. Every method may block, and is safe for any thread.
public interface ControlPlane {
    /// {@return the table, as soon as its version is not the known one, or after about a second}
    RoutingTable poll(String knownVersion) throws IOException, InterruptedException;

    /// Passes a report on to the leader.
    void report(String gateway, GatewayUpdate update) throws IOException;

    /// {@return who holds a token}
    ///
    /// @throws GatewayError if the token is not valid
    /// @throws IOException if no controller answers
    GatewayCaller identify(String token) throws IOException;

    /// Passes token counts on to the leader.
    ///
    /// @throws IOException also if they may have been stored
    KeyBudgets count(String gateway, GatewayUsage batch) throws IOException;
}
