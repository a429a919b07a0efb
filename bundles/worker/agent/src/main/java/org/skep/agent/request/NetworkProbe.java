package org.skep.agent.request;

import org.skep.agent.support.DriverRegistry;
import org.skep.api.SkepException;
import org.skep.api.network.HostPath;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.network.SwarmNetworks;
import org.skep.protocol.reach.NetworkPath;
import org.skep.protocol.reach.PathAnswer;
import org.skep.protocol.reach.PathQuestion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the connectivity from this host to the other hosts on a network, using the network's driver. */
public record NetworkProbe(DriverRegistry drivers, SwarmNetworks networks) {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkProbe.class);

    PathAnswer check(PathQuestion request) throws InterruptedException {
        SwarmNetwork network = networks.now().networks().get(request.getNetworkId());
        NetworkDriver driver = drivers.networkDriver(request.getDriver()).orElse(null);
        if (driver == null) {
            return problem("the node has no network driver " + request.getDriver());
        }
        if (network == null) {
            return problem("the node is no longer attached to the network");
        }
        try {
            PathAnswer.Builder response = PathAnswer.newBuilder();
            driver.check(network.description()).forEach(path -> response.addPaths(toMessage(path)));
            return response.build();
        } catch (SkepException e) {
            return problem(e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("Cannot check network {}", network.description().name(), e);
            return problem("the network driver failed; see the node's skepd log");
        }
    }

    private static PathAnswer problem(String text) {
        return PathAnswer.newBuilder().setProblem(text).build();
    }

    private static NetworkPath.Builder toMessage(HostPath path) {
        return NetworkPath.newBuilder()
                .setToNode(path.nodeId())
                .setReached(path.reached())
                .setMtu(path.mtu())
                .setRoundTripNanos(path.roundTrip().toNanos())
                .setNames(path.names()) // Whether the peer responds to DNS queries
                .setTrouble(path.trouble()); // The likely cause, if the path to this peer does not work
    }
}
