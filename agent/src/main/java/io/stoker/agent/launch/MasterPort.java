package io.stoker.agent.launch;

import io.stoker.model.LaunchRules;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.OrderGangBuilder;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;

/// Makes sure that the port on which a gang is to meet is free on the node of its first worker,
/// just before that worker starts.
///
/// The controller gives gangs ports of their own, but it does not know what else runs on a node.
public final class MasterPort {

    /// The port is taken, and other workers were told of it already.
    public static final class Taken extends Exception {
        private static final long serialVersionUID = 1;

        Taken(int port) {
            this(port, "MASTER_PORT");
        }

        Taken(int port, String name) {
            super(
                    "port %d, the job's %s, is used by another program on this node; the next attempt gets another port"
                            .formatted(port, name));
        }
    }

    /// Gangs meet on ports below this: the kernel gives those above to outgoing connections.
    private static final int LAST_PORT = 32_767;

    private MasterPort() {}

    /// {@return the order with a free port: a gang of one takes the next one that is free, because
    /// nobody else was told}
    public static Order.StartWorker settle(Order.StartWorker order) throws Taken {
        Order.Gang gang = order.gang();
        for (Membership.Address own : gang.membership().addresses()) {
            if (own.rank() == gang.rankOf(order.allocation().rank()) && !free(own.port())) {
                throw new Taken(own.port(), "port " + own.name());
            }
        }
        boolean meets =
                gang.masterPort() > 0
                        && gang.placeOf(order.allocation().rank()) == 0
                        && order.spec().launch().launcher() != LaunchRules.Launcher.EXEC;
        if (!meets || free(gang.masterPort())) {
            return order;
        }
        if (gang.nodes().size() > 1
                || order.spec().elastic().active()
                || !gang.membership().peers().isEmpty()) {
            throw new Taken(gang.masterPort());
        }
        for (int port = gang.masterPort() + 1; port <= LAST_PORT; port++) {
            if (free(port)) {
                return order.withGang(OrderGangBuilder.builder(gang).masterPort(port).build());
            }
        }
        throw new Taken(gang.masterPort());
    }

    /// Whoever listens on one address of the port keeps others from all of its addresses.
    private static boolean free(int port) {
        try {
            FreePorts.probe(new InetSocketAddress(port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
